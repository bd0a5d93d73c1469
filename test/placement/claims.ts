/**
 * What zonefall claims about the places of pods, checked with the real scheduler. The pods of made-up
 * databases are pulled towards one zone, on nodes without kubelets.
 *
 * - If `survey` finds no risk of placement and has no doubt, the loss of any zone leaves a server and
 *   a majority. Half is no majority, and a Pending pod has no vote.
 * - If it reports `no-zone-spread`, some pull gives a zone more than its share.
 * - After the test has followed a printed fix, the risk is gone, and the first claim holds.
 * - With a StorageClass that doesn't wait for its pod, the first claim still holds, and `survey` has a
 *   doubt only if a pod can stay Pending.
 * - Pods that the scheduler can place get a lab, and none of them waits there for lack of nodes.
 *
 * `ZONEFALL_SEED` chooses other cases for the long test. Keep each finding as a unit test.
 */
import { stringify } from 'yaml'
import { type Random, seededRandom } from '../../lib/base/std/random.ts'
import { HOSTNAME_LABEL } from '../../lib/cluster/kube/autoscalers.ts'
import { refusalOf } from '../../lib/cluster/kube/client/cluster.ts'
import { REGION_LABEL } from '../../lib/cluster/kube/volume-affinity.ts'
import { labShapeOf } from '../../lib/discovery/lab-shape/lab-shape.ts'
import { asNodes, PLAIN_ROOM } from '../../lib/discovery/lab-shape/nodes.ts'
import { assessCluster, type SurveyedRisk } from '../../lib/discovery/survey/assess.ts'
import { viewOfObjects } from '../../lib/discovery/topology/view-of-objects.ts'
import { EKS_NODES, ZONES } from './eks-nodes.ts'
import { followFix } from './follow-fix.ts'
import { generateCase, withImmediateClasses } from './generate.ts'
import { inSomeOrder, placeAll, type Placed, pull } from './pull.ts'
import { type NodeSet, type RealScheduler, startRealScheduler } from './real-scheduler.ts'
import { asDeployed, manifestsOf, type Role, type Workload } from './workloads.ts'

const CASES_AT_ONCE = 5
/** The search for a pull that gathers the pods ends with the first that does. */
const MOST_PULLS = 150
const KEPT_LABS = 8
const PLACEMENT_RISK = /^(no-zone-spread|(majority|data|copies)-in-one-zone)$/

/** The five claims, and the cases in which the survey claims nothing. */
type Claim = 'noRisk' | 'notSpread' | 'fixed' | 'labHasRoom' | 'earlyVolumes' | 'cantTell'

export interface Outcome {
  /** How many cases have put each claim to the test. */
  readonly counts: Record<Claim, number>
  readonly failures: string[]
}

interface Trial {
  readonly scheduler: RealScheduler
  readonly nodes: NodeSet
  /** The nodes of the labs that the last cases had. Most cases get one of a few shapes. */
  readonly labs: Map<string, NodeSet>
  readonly random: Random
  /** @param failure what contradicts the claim */
  readonly record: (claim: Claim, failure?: string) => void
}

/** The names of some cases. A name is also the seed of its case. */
export function casesOf(seed: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${seed}/${index}`)
}

export async function checkClaims(cases: readonly string[]): Promise<Outcome> {
  await using scheduler = await startRealScheduler()
  const counts = { noRisk: 0, notSpread: 0, fixed: 0, labHasRoom: 0, earlyVolumes: 0, cantTell: 0 }
  const failures: string[] = []
  const left = cases.values()
  const work = async (): Promise<void> => {
    let nodes = await scheduler.nodeSet(EKS_NODES)
    const labs = new Map<string, NodeSet>()
    const check = async (name: string): Promise<void> => {
      const random = seededRandom(name)
      const workloads = generateCase(random)
      const results: Parameters<Trial['record']>[] = []
      const record: Trial['record'] = (...result) => void results.push(result)
      await checkCase(workloads, { scheduler, nodes, labs, random, record })
      for (const [claim, failure] of results) {
        counts[claim]++
        if (failure === undefined) continue
        failures.push(`${name}, ${claim}: ${failure}\n${describe(workloads)}`)
        // Hundreds of cases take a while, so each failure is shown at once.
        console.error(failures.at(-1))
      }
    }
    for (const name of left) {
      await check(name).catch(async (error: unknown) => {
        // On a busy machine a call can time out. It may have left a pod behind.
        if (refusalOf(error) !== undefined) throw error
        nodes = await scheduler.nodeSet(EKS_NODES)
        await check(name)
      })
    }
  }
  await Promise.all(Array.from({ length: CASES_AT_ONCE }, work))
  return { counts, failures }
}

async function checkCase(workloads: readonly Workload[], trial: Trial): Promise<void> {
  const { risk, note, doubt } = survey(workloads)
  if (risk) {
    if (risk.id === 'no-zone-spread') await checkGathering(workloads, doubt, trial)
    await checkFix(workloads, risk.fix, trial)
  } else if (doubt === null) {
    trial.record('noRisk', await findOutage(workloads, ZONES, trial))
    if (note) await checkFix(workloads, note.fix, trial)
  } else trial.record('cantTell')
  await checkLab(workloads, trial)
  if (!risk && doubt === null)
    await checkVolumes(withImmediateClasses(workloads, trial.random), trial)
}

/** With volumes that don't wait, a sound database stays sound, or the survey doubts it and a pod can stay Pending. */
async function checkVolumes(workloads: readonly Workload[], trial: Trial): Promise<void> {
  const { risk, doubt } = survey(workloads)
  if (!risk && doubt === null)
    return trial.record('earlyVolumes', await findOutage(workloads, ZONES, trial))
  for (const zone of ZONES) {
    const placed = await pull(trial.nodes, workloads, zone, trial.random)
    if (placed.some((one) => one.zone === undefined)) return trial.record('earlyVolumes')
  }
  return trial.record(
    'earlyVolumes',
    `All pods start, but the survey says: ${risk?.reason ?? doubt}`,
  )
}

interface Survey {
  readonly risk: SurveyedRisk | undefined
  readonly note: SurveyedRisk | undefined
  readonly doubt: string | null
}

function survey(workloads: readonly Workload[]): Survey {
  const [database, ...others] = assessCluster(viewOfObjects(manifestsOf(workloads)).view)
  if (!database || others.length > 0)
    throw new Error(`This is not one database:\n${describe(workloads)}`)
  const { risks, doubt } = database
  const note = risks.find(({ id }) => id === 'no-min-domains')
  return { risk: risks.find(({ id }) => PLACEMENT_RISK.test(id)), note, doubt }
}

/** For each zone, how many pods of a role it has, how many run elsewhere, and how many there should be. */
function sharesOf(
  placed: readonly Placed[],
  role: Role,
): { here: number; left: number; all: number }[] {
  const pods = placed.filter(({ workload }) => workload.roles.includes(role))
  const running = pods.filter(({ zone }) => zone !== undefined).length
  return ZONES.map((zone) => {
    const here = pods.filter((one) => one.zone === zone).length
    return { here, left: running - here, all: pods.length }
  })
}

/** A pull after which a zone's loss leaves no server, or no majority. Half is none, and a Pending pod has no vote. */
async function findOutage(
  workloads: readonly Workload[],
  zones: readonly string[],
  { nodes, random }: Trial,
): Promise<string | undefined> {
  for (const zone of zones) {
    const placed = await pull(nodes, workloads, zone, random)
    if (
      sharesOf(placed, 'voter').some(({ left, all }) => left * 2 <= all) ||
      sharesOf(placed, 'server').some(({ left }) => left === 0)
    )
      return `The scheduler chose ${placesOf(placed)}.`
  }
  return undefined
}

/** Pods are gathered if a zone has more than an even spread would give it. */
async function checkGathering(
  workloads: readonly Workload[],
  doubt: string | null,
  { nodes, random, record }: Trial,
): Promise<void> {
  for (let count = 0; count < MOST_PULLS; count++) {
    const placed = await pull(nodes, workloads, random.pick(ZONES), random)
    const shares = [...sharesOf(placed, 'voter'), ...sharesOf(placed, 'server')]
    if (shares.some(({ here, all }) => here > Math.ceil(all / ZONES.length)))
      return record('notSpread')
    // Pods that don't start can't be gathered. The survey must then have said that it can't tell.
    if (doubt !== null && count >= 10 && placed.some(({ zone }) => zone === undefined))
      return undefined
  }
  return record('notSpread', `None of ${MOST_PULLS} pulls gathered the pods.`)
}

async function checkFix(workloads: readonly Workload[], fix: string, trial: Trial): Promise<void> {
  let fixed = followFix(workloads, fix)
  let { risk, doubt } = survey(fixed)
  // Where the voters and the servers are different pods, each may have a risk of its own.
  if (risk && workloads.every(({ roles }) => roles.length < 2)) {
    fixed = followFix(fixed, risk.fix)
    ;({ risk, doubt } = survey(fixed))
  }
  if (!risk && doubt !== null && fixed.some((one) => hasOtherRules(one) || excludesZone(one)))
    return
  const left = risk?.reason ?? doubt
  const failure =
    left === null
      ? await findOutage(fixed, trial.random.shuffle(ZONES).slice(0, 2), trial)
      : `The survey then says: ${left}`
  trial.record('fixed', failure && `${failure}\nThe fix was: ${fix}`)
}

/** The fix of another workload leaves a zone that these pods exclude, and the survey can't count the rest. */
function excludesZone({ placement: { affinity } }: Workload): boolean {
  const { nodeSelectorTerms = [] } =
    affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? {}
  return nodeSelectorTerms
    .flatMap(({ matchExpressions = [] }) => matchExpressions)
    .some(({ key, operator }) => operator === 'NotIn' && key.includes('zone'))
}

/** No fix removes these rules, and they may keep a pod from starting. */
function hasOtherRules({
  placement: { affinity, topologySpreadConstraints = [] },
}: Workload): boolean {
  const terms = [affinity?.podAffinity, affinity?.podAntiAffinity].map(
    (rules) => rules?.requiredDuringSchedulingIgnoredDuringExecution ?? [],
  )
  const [together = [], apart = []] = terms
  return (
    together.length > 0 ||
    apart.some(({ topologyKey }) => topologyKey !== HOSTNAME_LABEL) ||
    topologySpreadConstraints.some(({ topologyKey }) => topologyKey === REGION_LABEL)
  )
}

/** Pods that all start on EKS get a lab, and no pod that waits on a lab would start on more nodes. */
async function checkLab(workloads: readonly Workload[], trial: Trial): Promise<void> {
  const { shape, obstacles } = labShapeOf([manifestsOf(workloads)])
  const pods = inSomeOrder(asDeployed(workloads), trial.random)
  if (obstacles.length > 0) {
    const onEks = await placeAll(trial.nodes, pods)
    await trial.nodes.removePods()
    if (onEks.every(({ zone }) => zone !== undefined))
      trial.record('labHasRoom', obstacles.join(' '))
    return
  }
  const shaped = shape.pools.flatMap(({ labels, zones, nodesPerZone }) =>
    shape.zones
      .filter(({ name }) => zones.includes(name))
      .flatMap((zone) => Array.from({ length: nodesPerZone }, () => ({ zone, labels }))),
  )
  const twice = asNodes([...shaped, ...shaped], shape.nodeSize ?? PLAIN_ROOM)
  const key = JSON.stringify(shape)
  const lab = trial.labs.get(key) ?? (await trial.scheduler.nodeSet(twice.slice(0, shaped.length)))
  trial.labs.delete(key)
  const onLab = await placeAll(lab, pods)
  const waiting = onLab.filter(({ zone }) => zone === undefined)
  if (waiting.length > 0) await lab.add(twice.slice(shaped.length))
  const isTooSmall = (await placeAll(lab, waiting)).some(({ zone }) => zone !== undefined)
  trial.record(
    'labHasRoom',
    isTooSmall ? `${JSON.stringify(shape.pools)} is too small: ${placesOf(onLab)}.` : undefined,
  )
  await lab.removePods()
  if (waiting.length > 0) await lab.removeNodes()
  else trial.labs.set(key, lab)
  for (const [old, nodes] of [...trial.labs].slice(0, -KEPT_LABS)) {
    trial.labs.delete(old)
    await nodes.removeNodes()
  }
}

function placesOf(placed: readonly Placed[]): string {
  return placed.map(({ pod, zone }) => `${pod.metadata?.name}: ${zone ?? 'Pending'}`).join(', ')
}

function describe(workloads: readonly Workload[]): string {
  return workloads
    .map(({ kind, namespace, name, count, labels, placement }) => {
      const rules = stringify({ labels, ...placement }, { collectionStyle: 'flow', lineWidth: 0 })
      return `  ${kind} ${namespace}/${name}, ${count} pods: ${rules}`
    })
    .join('')
}
