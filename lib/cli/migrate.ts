import { createHash } from 'node:crypto'
import { stringify } from 'yaml'
import { GIVEN_TAG, listCopies, SOURCE_TAG } from '../cluster/aws/copies.ts'
import { tagOf, tagsOf } from '../cluster/aws/tags.ts'
import { judgeObjects } from '../runner/preflight/judges/manifests.ts'
import { loadManifests } from '../cluster/manifests/manifests.ts'
import type { ManifestObject } from '../cluster/manifests/manifest-object.ts'
import { adoptionObjects } from '../migrate/adoption-objects.ts'
import { applyAdoption, awaitAdopted } from '../migrate/apply-adoption.ts'
import { copyNodes } from '../migrate/copy-nodes.ts'
import { drainNodes } from '../migrate/drain-nodes.ts'
import type { MigrationFacts } from '../migrate/facts.ts'
import { markOf } from '../migrate/given-mark.ts'
import { type InstanceShell, shellOf } from '../migrate/instance-shell.ts'
import { type DrainFacts, judgeDrain } from '../migrate/judge-drain.ts'
import { judgeKeys } from '../migrate/judge-keys.ts'
import { type Finding, judgeMigration, judgeTags } from '../migrate/judge.ts'
import { type MigrationPlan, planMigration, type VolumeForm } from '../migrate/plan.ts'
import { readFacts } from '../migrate/read-facts.ts'
import { readSource } from '../migrate/read-source.ts'
import { PreflightError } from '../base/model/errors.ts'
import type { TargetDescription } from '../base/model/target.ts'
import { BUDGETS } from '../base/std/budgets.ts'
import { labShell } from '../cluster/targets/lab-shell.ts'
import type { TargetOptions } from '../runner/project/choose-target.ts'
import { type MigrationTarget, whileLocked, withMigrationTarget } from './migration-target.ts'
import { markGiven } from './mark-given.ts'
import { tellOnce } from '../runner/project/notices.ts'
import { imageWarnings } from '../discovery/recognition/image-warnings.ts'

/** The longest migration. If the credentials expired earlier, the database would stay drained. */
const LONGEST_MS = BUDGETS.nodeDrained + BUDGETS.snapshotCompleted + BUDGETS.volumeMade

interface MigrateFlags extends TargetOptions {
  readonly from: readonly string[]
  readonly into: string
  readonly zones?: readonly string[]
  readonly template: string
  readonly onInstance?: string
  readonly snapshots?: readonly string[]
  readonly form: VolumeForm
  readonly fsType: string
  readonly undrained: boolean
  readonly id?: string
  readonly json?: boolean
}

/** The data and tools of a subcommand. */
interface Bench extends MigrationTarget {
  readonly flags: MigrateFlags
  readonly manifests: readonly ManifestObject[]
  readonly shell: InstanceShell | undefined
  readonly facts: MigrationFacts
  readonly findings: readonly Finding[]
  readonly token: string
}

const ACTIONS = { plan: printPlan, check: printCheck, run: runMigration } as const

/** The action of a subcommand of `zonefall migrate`. */
export function migrateAction(name: keyof typeof ACTIONS): (flags: MigrateFlags) => Promise<void> {
  return (flags) => withBench(flags, name === 'run', ACTIONS[name])
}

async function withBench(
  flags: MigrateFlags,
  changes: boolean,
  act: (bench: Bench) => Promise<void>,
): Promise<void> {
  if (flags.target !== 'lab' && flags.namespace === undefined) {
    throw new PreflightError('The namespace is missing.', { hint: 'Add --namespace.' })
  }
  const manifests = await loadManifests(flags.into, tellOnce)
  for (const warning of imageWarnings(manifests)) tellOnce(`${flags.into}: ${warning}`)
  await withMigrationTarget(flags, changes ? manifests : undefined, LONGEST_MS, async (target) => {
    const { description } = target
    const shell = flags.onInstance === undefined ? labShell(description) : shellOf(flags.onInstance)
    const token = flags.id ?? tokenOf(description, flags)
    const bench = { ...target, flags, manifests, shell, token }
    // This comes before any drain: if the cluster refused the objects later, no database would
    // serve.
    await judgeObjects(target.cluster, manifests, description.namespace)
    const work = async (): Promise<void> => {
      const facts = await factsOf(bench)
      await act({ ...bench, facts, findings: await judge(bench, facts) })
    }
    await (changes ? whileLocked(token, work) : work())
  })
}

function factsOf(bench: Omit<Bench, 'facts' | 'findings'>): Promise<MigrationFacts> {
  const { description, flags, manifests, token } = bench
  const { from, template, zones, snapshots } = flags
  return readFacts(bench, {
    from,
    namespace: description.namespace,
    token,
    manifests,
    template,
    ...(zones === undefined ? {} : { zones }),
    ...(snapshots === undefined ? {} : { snapshots }),
  })
}

/** The reasons against the migration, and against continuing with the results of an earlier try. */
async function judge(
  bench: Omit<Bench, 'facts' | 'findings'>,
  facts: MigrationFacts,
): Promise<Finding[]> {
  const drain = await drainFacts(bench, facts)
  const { aws } = bench.description
  // An earlier version may have made these copies, and the next try takes them as they are.
  const { volumes } = await listCopies(bench.ec2, bench.token)
  return [
    ...judgeMigration(facts),
    ...judgeDrain(facts.source, drain),
    ...volumes.flatMap((one) => judgeTags(one.VolumeId ?? '', tagsOf(one), facts.target)),
    ...(aws === undefined ? [] : await judgeKeys(aws, facts.source)),
  ]
}

async function drainFacts(
  bench: Omit<Bench, 'facts' | 'findings'>,
  facts: MigrationFacts,
): Promise<DrainFacts> {
  const { clusterUid, ec2, flags, token } = bench
  // A person wrote the volumes, and also applies them.
  const isByHand = facts.target.volumes.length > 0
  const { volumes, snapshots } = await listCopies(ec2, token)
  const mark = markOf(facts.target, clusterUid)
  return {
    token,
    givenTo: volumes.flatMap((one) => tagOf(one, GIVEN_TAG) ?? []).filter((one) => one !== mark),
    // The time of the snapshot itself, if it still exists.
    copiedAtMs: new Map([
      ...volumes.map(
        (one) => [tagOf(one, SOURCE_TAG) ?? '', one.CreateTime?.getTime() ?? 0] as const,
      ),
      ...snapshots.map(
        (one) => [tagOf(one, SOURCE_TAG) ?? '', one.StartTime?.getTime() ?? 0] as const,
      ),
    ]),
    ...(flags.snapshots === undefined
      ? {}
      : { snapshotsAtMs: facts.snapshots.map((one) => one.startedAtMs) }),
    willDrain: drains(bench) && !isByHand,
    isWaived: flags.undrained || isByHand,
  }
}

/**
 * Whether the databases are drained before their snapshots are made. This needs a way into the
 * machines.
 */
const drains = ({ flags, shell }: Pick<Bench, 'flags' | 'shell'>): boolean =>
  shell !== undefined && flags.snapshots === undefined

/**
 * Checks again right before pods start: copying takes hours, and somebody may have booted a machine
 * meanwhile.
 *
 * @throws PreflightError when a legacy database serves
 */
async function refuseServing(bench: Bench): Promise<void> {
  const { ec2, facts, flags, shell } = bench
  const source = await readSource(ec2, flags.from, shell)
  const drain = { ...(await drainFacts(bench, facts)), willDrain: false }
  // The age of the snapshots was printed before.
  const findings = judgeDrain(source, drain).filter(({ id }) => id !== 'snapshots-given')
  printFindings(findings)
  refuse(findings)
}

/**
 * The same for the same sources and the same place, so that a second try finds the copies of the
 * first one.
 */
function tokenOf({ namespace, context }: TargetDescription, { from }: MigrateFlags): string {
  const what = [context, namespace, ...from].join(' ')
  return `migration-${createHash('sha256').update(what).digest('hex').slice(0, 10)}`
}

function planOf({ facts, flags, token }: Bench): MigrationPlan {
  return planMigration(facts, { token, form: flags.form, fsType: flags.fsType })
}

async function printPlan(bench: Bench): Promise<void> {
  const { findings, flags } = bench
  refuse(findings)
  const plan = planOf(bench)
  if (flags.json) {
    console.log(JSON.stringify({ plan, findings }, null, 2))
    return
  }
  printFindings(findings)
  console.log(`Migration ${plan.token}, into ${plan.namespace}/${plan.statefulSet}:`)
  for (const { instanceId, source, sourceZone, zone, pod, claim } of plan.nodes) {
    const move = sourceZone === zone ? `in ${zone}` : `from ${sourceZone} to ${zone}`
    console.log(
      `  ${instanceId} becomes ${pod}: a copy of ${source.id}, ${source.sizeGiB} GiB of ${source.type}, ${move}, as ${claim}`,
    )
  }
  const snapshots =
    flags.snapshots === undefined ? 'CreateSnapshots for each' : 'the snapshots of --snapshots'
  const drained = drains(bench) ? 'drain the instances' : 'the instances stay undrained'
  console.log(`Steps: ${drained}, ${snapshots}, CreateVolume from each, a`)
  console.log(`PersistentVolume (${plan.form}, Retain) and a claim for each, then the manifests.`)
  console.log('The instances and their volumes are never changed, detached or deleted.')
}

async function printCheck(bench: Bench): Promise<void> {
  const { findings, flags } = bench
  if (flags.json) console.log(JSON.stringify(findings, null, 2))
  else printFindings(findings)
  refuse(findings)
  if (flags.json) return
  const plan = planOf(bench)
  const objects = adoptionObjects(
    plan,
    plan.nodes.map(({ source }) => `COPY_OF_${source.id}`),
  )
  console.log(objects.map((object) => stringify(object)).join('---\n'))
}

async function runMigration(bench: Bench): Promise<void> {
  const { cluster, clusterUid, ec2, facts, findings, flags, manifests, shell } = bench
  const tell = (text: string): void => console.error(`  ${text}`)
  printFindings(findings)
  refuse(findings)
  if (facts.target.volumes.length > 0) {
    throw new PreflightError('The manifests already contain PersistentVolumes.', {
      hint: 'Apply them with kubectl once `migrate check` finds no problem, or omit the PersistentVolumes.',
    })
  }
  const plan = planOf(bench)
  console.error(`Migration ${plan.token}. If it is interrupted, the same command continues it, and`)
  console.error(`  npx zonefall cleanup --migration ${plan.token} undoes it, on the same target.`)
  const running = facts.source.filter(({ state }) => state === 'running')
  if (shell !== undefined && drains(bench) && running.length > 0) {
    tell('drain the instances')
    await drainNodes(shell, running)
  }
  const volumeIds = await copyNodes(ec2, UNJOURNALED, plan, { scope: 'file', tell })
  await applyAdoption(cluster, plan, adoptionObjects(plan, volumeIds), manifests, {
    tell,
    beforePods: async () => {
      await refuseServing(bench)
      await markGiven(ec2, volumeIds, markOf(plan, clusterUid))
    },
  })
  tell(`wait for ${plan.nodes.length} pods`)
  await awaitAdopted(cluster, plan)
  const nodes = plan.nodes.map(({ index, pod, instanceId, zone, volume }) => ({
    pod,
    instanceId,
    zone,
    volume,
    volumeId: volumeIds[index],
  }))
  if (flags.json) console.log(JSON.stringify({ token: plan.token, nodes }, null, 2))
  else
    for (const { pod, instanceId, volumeId } of nodes)
      console.log(`${pod} has ${volumeId}, the copy of ${instanceId}'s.`)
}

/**
 * A person's migration is not in any journal. It is found again by its id, and no run undoes it.
 */
const UNJOURNALED = {
  change: async <T>(_what: unknown, change: () => Promise<T>) => ({
    id: '',
    value: await change(),
  }),
  undone: () => undefined,
  pending: () => [],
}

function printFindings(findings: readonly Finding[]): void {
  for (const { id, severity, text, todo } of findings) {
    console.error(`${severity.padEnd(7)} ${id}: ${text}`)
    console.error(`${' '.repeat(8)}→ ${todo}`)
  }
}

/** @throws PreflightError when there is a reason against the migration */
function refuse(findings: readonly Finding[]): void {
  const against = findings.filter(({ severity }) => severity === 'refuse')
  const [first] = against
  if (first === undefined) return
  throw new PreflightError(
    against.length === 1
      ? `The migration is refused: ${first.text}`
      : `The migration is refused for ${against.length} reasons; the first: ${first.text}`,
    { hint: first.todo },
  )
}
