import { crowdedZones, switchoverRisks } from '../../model/crowded-zones.ts'
import type { Cause, Risk } from '../../model/risk.ts'
import { namesOf, outside, type Placed, zonesOf } from '../sql-zones/placed.ts'
import type { CommitOverride, CommitWait } from './driver/commit-wait.ts'
import type { Manager } from './manager.ts'

/** The risks of a primary and its standbys. `servers` are all of them. */
export function standbyRisks(
  primary: Placed,
  servers: readonly Placed[],
  wait: CommitWait,
  manager: Manager,
  overrides: readonly CommitOverride[] = [],
): Risk[] {
  const { requiredStandbys = wait.count, noFailover } = manager
  const resets = overrides.length === 0 ? '' : `\n${resetFix(overrides)}`
  const losses = lossRisks(primary, servers, wait, manager).map((risk) =>
    Object.assign(risk, { fix: risk.fix + resets }),
  )
  const outage = { severity: 'high', effect: 'outage', fix: manager.synchronousFix } as const
  if (outside(primary.zone, servers).length === 0) {
    const reason = `All servers are in ${primary.zone}, so no standby is left to take over.`
    return [...losses, { ...outage, id: 'no-failover', zones: [primary.zone], reason }]
  }
  if (noFailover) return [...losses, { ...outage, ...noFailover, zones: [primary.zone] }]
  // One of the servers that are left is the primary.
  const zones = zonesOf(servers).filter((one) => outside(one, servers).length <= requiredStandbys)
  if (wait.count === 0) return losses
  const risks = [...losses, ...failoverRisks(servers, wait, manager)]
  if (zones.length === 0) return risks
  const reason = `Commits wait for ${standbys(requiredStandbys)}, and too few are left without ${zones.join(' or ')}.`
  return [...risks, { ...outage, id: 'commits-need-zone', zones, reason }]
}

/** A zone with the primary and the standbys that confirm its commits leaves nobody to promote. */
function failoverRisks(
  servers: readonly Placed[],
  { count }: CommitWait,
  manager: Manager,
): Risk[] {
  const zones = crowdedZones(servers, count)
  if (!manager.promotesOnlyCurrent || zones.length === 0) return []
  const reason = `Only a standby that is sure to have all commits may take over, and ${zones.join(' or ')} can hold the primary and the standbys that confirm them. Writes then stop until that zone is back.`
  const fix = manager.synchronousFix
  return [{ id: 'failover-by-luck', severity: 'high', zones, reason, fix, needsLuck: true }]
}

/** No trial can show the loss of another login's writes while the clients' own commits wait. */
export function overrideDoubts(wait: CommitWait, overrides: readonly CommitOverride[]): string[] {
  if (wait.count === 0) return []
  return overrides.map(
    ({ of, level }) =>
      `Commits of ${of} wait for no standby (synchronous_commit is ${level}), but those of the test's login do. To test them, name their login in the setting credentials. To keep them, run ${reset(of)}`,
  )
}

function resetFix(overrides: readonly CommitOverride[]): string {
  const statements = overrides.map(({ of }) => `# ${reset(of)}`)
  return ["# These override the server's setting, so also run:", ...statements].join('\n')
}

function reset(of: string): string {
  return `ALTER ${of} RESET synchronous_commit;`
}

function lossRisks(
  { pod, zone }: Placed,
  servers: readonly Placed[],
  { count, names, disabledBy }: CommitWait,
  { synchronousFix, commitLevelFix, loophole, takesAnyStandby }: Manager,
): Risk[] {
  const id = 'async-commits'
  // Any standby may have a name that no pod has.
  const isAny =
    takesAnyStandby === true || names.some((name) => servers.every((one) => one.pod !== name))
  const nearOf = (primary: Placed): Placed[] =>
    servers.filter(
      (one) =>
        one.zone === primary.zone && one.pod !== primary.pod && (isAny || names.includes(one.pod)),
    )
  const near = nearOf({ pod, zone })
  if (near.length >= count) {
    const waits =
      count === 0 ? 'wait for no standby' : `may need only ${namesOf(near)} in its own zone`
    const why = disabledBy === undefined ? '' : ` (synchronous_commit is ${disabledBy})`
    const also = disabledBy === undefined ? '' : `\n${commitLevelFix}`
    const reason = `Commits on ${pod} ${waits}${why}, so a failover can lose acknowledged writes.`
    const fix = `${synchronousFix}${also}`
    return [{ id, severity: 'high', zones: [zone], effect: 'data-loss', reason, fix }]
  }
  const crowded = zonesOf(servers.filter((one) => nearOf(one).length >= count))
  if (takesAnyStandby !== false && crowded.length > 0)
    return switchoverRisks(crowded, synchronousFix)
  return loophole
    ? [{ id, severity: 'medium', zones: [zone], effect: 'data-loss', ...loophole }]
    : []
}

/** What is known while a zone is dark. */
export interface Outage {
  readonly zone: string
  readonly servers: readonly Placed[]
  readonly manager: Manager
  /** From those servers outside the zone that answer. */
  readonly answers: readonly {
    readonly pod: string
    readonly isStandby: boolean
    /** Whether `synchronous_commit` keeps commits from waiting. */
    readonly neverWaits: boolean
    /** The commits that wait for a standby. */
    readonly waiting: number
  }[]
}

/** Why nobody can write; empty if the servers are not the cause. */
export function outageCauses(outage: Outage): (Cause & { readonly isFinal?: true })[] {
  const { zone, servers, manager, answers } = outage
  const left = outside(zone, servers)
  if (left.length === 0) return []
  const required = answers.some((one) => one.neverWaits) ? 0 : (manager.requiredStandbys ?? 0)
  const commitsWait = { id: 'commits-need-zone', fix: manager.synchronousFix }
  if (left.length <= required) {
    const remain = left.length === 1 ? 'none is' : 'too few are'
    const reason = `Commits wait for ${standbys(required)}, and ${remain} left: without ${zone}, the database has only ${namesOf(left)}.`
    return [{ ...commitsWait, reason, isFinal: true }]
  }
  const primary = answers.find(({ isStandby }) => !isStandby)
  if (!primary) return answers.length === left.length ? [manager.whyNotPromoted(zone, servers)] : []
  const reason = `Commits on ${primary.pod} wait for a standby that doesn't answer.`
  return primary.waiting > 0 ? [{ ...commitsWait, reason }] : []
}

function standbys(count: number): string {
  return count === 1 ? 'a standby' : `${count} standbys`
}
