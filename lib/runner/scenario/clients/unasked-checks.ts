import { AvailabilityError, DataLossError } from '../../../base/model/errors.ts'
import { HELD, type Hold } from '../../../base/model/fault-events.ts'
import { checkService, covers, type ServiceClaim } from '../../../verdict/checkers/service.ts'
import { conclude } from '../checks.ts'
import type { CheckedClients, LoadNotes } from './checked-clients.ts'
import type { Held } from './hold.ts'
import { countLoss, judgeEarlierWrites } from './measured-loss.ts'
import { groupsDown } from './clients-limits.ts'
import type { Verdict } from '../../../base/model/verdict.ts'
import { judgeLateHarm } from '../../../verdict/checkers/late-harm.ts'
import { GROUPS, isOf } from '../../../verdict/checkers/operation-groups.ts'

/**
 * Fails a scenario for the harm under its load that it has neither judged nor allowed. Only a failure is
 * evidence, so that a scenario without a matcher doesn't pass.
 */
export function checkUnasked(clients: CheckedClients, notes: LoadNotes): void {
  try {
    refuseLoss(clients, notes)
    refuseEarlierLoss(clients, notes)
    refuseLateHarm(clients, notes)
  } catch (error) {
    clients.context.state.isStale = true
    throw error
  }
}

function refuseLoss(clients: CheckedClients, { isLossMeasured }: LoadNotes): void {
  const { control, run, faultState } = clients.context
  // The goals judge the loss of each fault.
  const hasGoal = run.options.goals?.rpoMs !== undefined && faultState.caused.length > 0
  if (isLossMeasured || hasGoal) return
  const { summary, count } = countLoss(clients)
  if (!count?.lostAcknowledged) return
  conclude(control, 'clients lose nothing', DataLossError, {
    wrong: [
      summary,
      'To allow a loss, set the goal rpo, or call await expect(clients).toHaveTheirLossMeasured().',
    ],
    summary,
  })
}

function refuseEarlierLoss(clients: CheckedClients, { isLossMeasured }: LoadNotes): void {
  const { wrong } = judgeEarlierWrites(clients, isLossMeasured ?? false)
  if (wrong.length === 0) return
  conclude(clients.context.control, 'clients lose nothing', DataLossError, { wrong, summary: '' })
}

function refuseLateHarm(clients: CheckedClients, notes: LoadNotes): void {
  const { gaveUp, claims } = notes
  if (!gaveUp) return
  const { atNs: gaveUpNs, zones: spared } = gaveUp
  const { records, clockUncertaintyNs, loadFacts } = clients
  const phases = clients.phases()
  const judged = [
    ...expectedOutages(clients, notes),
    ...claims.filter((claim) => covers(phases, claim, gaveUpNs)),
  ]
  const results = GROUPS.flatMap((group) => {
    const own = judged.filter(({ of = group }) => of === group)
    const zones = spared.filter((zone) => !own.some((claim) => claim.zones.includes(zone)))
    const load = records.filter((one) => zones.includes(one.zone) && isOf(one, group))
    if (judgeLateHarm(load, phases, gaveUpNs, false).length === 0) return []
    // This tells the database's harm from that of a lost or starved client.
    return checkService(
      records,
      { zones, of: group },
      { clockUncertaintyNs, load: loadFacts, phases, gaveUpNs },
    )
  })
  const told = (wanted: Verdict): string[] =>
    results.flatMap(({ verdict, summary }) => (verdict === wanted ? summary : [])).slice(0, 1)
  if (results.every(({ verdict }) => verdict === 'true')) return
  conclude(clients.context.control, 'service lasts through the hold', AvailabilityError, {
    wrong: told('false'),
    unknown: told('unknown'),
    summary: '',
    hint: 'If you expect this outage, give underLoad the option downUntilHeal.',
  })
}

/** Tells the reports and the goals of a hold, and of the outages that it was expected to prolong. */
export function tellHold(
  clients: CheckedClients,
  notes: LoadNotes,
  { fromMs, untilMs, waitedMs }: Held,
): void {
  const expected = expectedOutages(clients, notes).flatMap(({ zones, of }) =>
    zones.flatMap((zone) => (of ? [of] : GROUPS).map((kind) => ({ zone, kind }))),
  )
  const data: Hold = { fromMs, untilMs, waitedMs, expected }
  clients.context.run.timeline.emit({ kind: HELD, subject: 'clients', data })
}

function expectedOutages(
  { places }: CheckedClients,
  { claims, downUntilHeal }: LoadNotes,
): ServiceClaim[] {
  const zones = places.agents.map(({ zone }) => zone)
  return [
    ...groupsDown(downUntilHeal).map((of) => ({ zones, of })),
    ...claims.filter(({ fromHeal, maxRatio }) => fromHeal ?? maxRatio !== undefined),
  ]
}
