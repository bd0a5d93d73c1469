import { createHash } from 'node:crypto'
import { stringify } from 'yaml'
import { PreflightError } from '../../base/model/errors.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { BUDGETS } from '../../base/std/budgets.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { loadManifests } from '../../cluster/manifests/manifests.ts'
import { labShell } from '../../cluster/targets/lab-shell.ts'
import { readPods } from '../../databases/cassandra/migration/read-pods.ts'
import { imageWarnings } from '../../discovery/recognition/image-warnings.ts'
import { adoptionObjects } from '../../migrate/adoption-objects.ts'
import type { SourceNode } from '../../migrate/facts.ts'
import type { Finding } from '../../migrate/finding.ts'
import { shellOf } from '../../migrate/instance-shell.ts'
import { type MigrationPlan, planMigration, volumesOf } from '../../migrate/plan.ts'
import { readFacts } from '../../migrate/read-facts.ts'
import { readSource, withReports } from '../../migrate/read-source.ts'
import { withRecords } from '../../migrate/records.ts'
import { judgeObjects } from '../../runner/preflight/judges/manifests.ts'
import { tellOnce } from '../../runner/project/notices.ts'
import { type MigrationTarget, whileLocked, withMigrationTarget } from '../migration-target.ts'
import { list } from '../options.ts'
import { type Bench, drains, type MigrateFlags } from './bench.ts'
import { judge, judgeRights, printFindings, throwRefusal } from './judge.ts'
import { step } from './progress.ts'
import { runMigration } from './run.ts'
import { type Standing, withWaysOn } from './ways-on.ts'

/** The longest migration. If the credentials expired earlier, the database would stay drained. */
const LONGEST_MS = BUDGETS.nodeDrained + BUDGETS.snapshotCompleted + BUDGETS.volumeMade

interface Judged extends Bench {
  readonly findings: readonly Finding[]
}

/** The action of a subcommand of `zonefall migrate`. */
export function migrateAction(
  name: 'plan' | 'check' | 'run',
): (flags: MigrateFlags) => Promise<void> {
  if (name !== 'run')
    return (flags) => withBench(flags, undefined, name === 'plan' ? printPlan : printCheck)
  return (flags) =>
    withWaysOn(flags, (standing) =>
      withBench(flags, standing, (bench) => {
        printFindings(bench.findings)
        throwRefusal(bench.findings)
        return runMigration(bench, standing)
      }),
    )
}

/** @param standing undefined for a subcommand that changes nothing */
async function withBench(
  flags: MigrateFlags,
  standing: Standing | undefined,
  act: (bench: Judged) => Promise<void>,
): Promise<void> {
  if (flags.target !== 'lab' && flags.namespace === undefined) {
    throw new PreflightError('The namespace is missing.', { hint: 'Add --namespace.' })
  }
  const manifests = await loadManifests(flags.into, tellOnce)
  for (const warning of imageWarnings(manifests)) tellOnce(`${flags.into}: ${warning}`)
  await withMigrationTarget(flags, standing && manifests, LONGEST_MS, async (target) => {
    const token = flags.id ?? tokenOf(target.description, flags)
    const work = async (): Promise<void> =>
      act(await examine(target, { flags, manifests, token }, standing))
    await (standing ? whileLocked(token, work) : work())
  })
}

async function examine(
  target: MigrationTarget,
  given: { flags: MigrateFlags; manifests: readonly ManifestObject[]; token: string },
  standing: Standing | undefined,
): Promise<Judged> {
  const { cluster, description, ec2 } = target
  const { flags, manifests, token } = given
  const shell = flags.onInstance === undefined ? labShell(description) : shellOf(flags.onInstance)
  const note = (nodes: readonly SourceNode[]): void => {
    const drained = nodes.filter(({ identity }) => identity?.mode === 'DRAINED')
    if (standing)
      Object.assign(standing, { token, drained: drained.map(({ instanceId }) => instanceId) })
  }
  const live = await step('ask the instances', async () =>
    withReports(await readSource(ec2, flags.from, shell), shell),
  )
  note(live)
  const uncreatable = await judgeObjects(cluster, manifests, description.namespace)
  const pods = await readPods(cluster, manifests, description.namespace)
  const source = await withRecords(cluster, { namespace: pods.namespace, token }, live)
  note(source)
  const facts = await readFacts(target, {
    ...flags,
    source,
    pods,
    token,
    manifests,
    templates: list(flags.template),
  })
  const bench = { ...target, ...given, shell, facts }
  const findings = await judge(bench, live)
  if (findings.every(({ severity }) => severity === 'warn'))
    findings.push(...(await judgeRights(bench, uncreatable, standing !== undefined)))
  return { ...bench, findings }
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
  return planMigration(facts, { token, form: flags.form })
}

async function printPlan(bench: Judged): Promise<void> {
  const { findings, flags } = bench
  if (!flags.json) printFindings(findings)
  throwRefusal(findings)
  const plan = planOf(bench)
  if (flags.json) {
    console.log(JSON.stringify({ plan, findings }, null, 2))
    return
  }
  console.log(
    `Migration ${plan.token}, into ${plan.namespace}/${[...new Set(bench.facts.target.pods.map(({ statefulSet }) => statefulSet))].join(', ')}:`,
  )
  for (const { instanceId, source, sourceZone, zone, pod, claim, fsType } of volumesOf(
    plan,
  ).toSorted((a, b) => a.index - b.index)) {
    const move = sourceZone === zone ? `in ${zone}` : `from ${sourceZone} to ${zone}`
    console.log(
      `  ${instanceId} becomes ${pod}: a copy of ${source.id}, ${source.sizeGiB} GiB of ${source.type} with ${fsType}, ${move}, as ${claim}`,
    )
  }
  const snapshots =
    flags.snapshots === undefined ? 'CreateSnapshots for each' : 'the snapshots of --snapshots'
  const drained = drains(bench) ? 'drain the instances' : 'the instances stay undrained'
  console.log(`Steps: ${drained}, ${snapshots}, CreateVolume from each, a`)
  console.log(`PersistentVolume (${plan.form}, Retain) and a claim for each, then the manifests.`)
  console.log('The instances and their volumes are never changed, detached or deleted.')
}

async function printCheck(bench: Judged): Promise<void> {
  const { findings, flags } = bench
  if (flags.json) console.log(JSON.stringify(findings, null, 2))
  else printFindings(findings)
  throwRefusal(findings)
  if (flags.json) return
  const plan = planOf(bench)
  const objects = adoptionObjects(
    plan,
    volumesOf(plan).map(({ source }) => `COPY_OF_${source.id}`),
  )
  console.log(objects.map((object) => stringify(object)).join('---\n'))
}
