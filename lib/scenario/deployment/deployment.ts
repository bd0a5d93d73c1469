import type { V1Pod } from '@kubernetes/client-node'
import { refuseUnfit, workloadOf } from '../../databases/registry/facts.ts'
import { accessTo } from '../../databases/login/shown-access.ts'
import { readLogin } from '../../databases/login/read-login.ts'
import type { DatabaseLogin } from '../../databases/login/login.ts'
import { fileStem } from '../../engine/collect.ts'
import { tearDownFile } from '../../engine/conduct.ts'
import { copiesOf, findNeeded } from '../../engine/find-secrets.ts'
import { NOTICE } from '../../model/timeline.ts'
import { neededObjects } from '../../engine/needed-secrets.ts'
import type { Run } from '../../engine/run.ts'
import { applyObjects } from '../../kube/apply.ts'
import { withContainerEnv } from '../../kube/container-env.ts'
import type { ManifestObject } from '../../kube/manifests.ts'
import { setReplicas } from '../../kube/set-replicas.ts'
import { podsOf, selectorText, setNames, type Workload } from '../../kube/workload.ts'
import type { DatabaseAccess } from '../../model/database-access.ts'
import { InconclusiveError, PreflightError } from '../../model/errors.ts'
import { type PodPrediction, predictVolumes } from '../../probes/predict-volumes.ts'
import { progressOf } from '../../kube/pod-progress.ts'
import { isPodReady } from '../../kube/pod-state.ts'
import { type Placement, readPlacement } from '../../probes/placement.ts'
import { until, WaitTimeoutError } from '../../std/poll.ts'
import type { Adoption } from './adoption.ts'
import { changeStatefulSet } from './change-stateful-set.ts'
import { CreationProblem, failedCreations, type UnmadePod } from './creation-problem.ts'
import type { LeftDeployment } from './left-deployment.ts'
import type { Database } from '../database.ts'
import { readSetup, setupOf, setupPath } from './read-setup.ts'
import type { Seams } from '../defects/seams.ts'
import { scaleTo, sizesOf } from './scale.ts'
import { StartPlacement } from './start-placement.ts'
import { StartRefusals } from './start-refusals.ts'
import { StartProblem } from './start-problem.ts'
import { progressTeller } from './tell-progress.ts'
import { StrangerWatch } from './stranger-watch.ts'

/**
 * Zones are also predicted for some pods beyond the manifests' number, because a scenario may
 * scale.
 */
const SPARE_ORDINALS = 3

/** A container of a pod, for commands in it. */
export interface ExecTarget {
  readonly namespace: string
  readonly name: string
  readonly container: string
}

/** A database that was deployed for the scenarios of one file. */
export class Deployment {
  readonly database: Database
  readonly workload: Workload
  /** Zone of each claim's volume, predicted before anything was applied. */
  readonly predictions: readonly PodPrediction[]
  /** The settings for connections with it: TLS and login. */
  readonly access: DatabaseAccess
  /**
   * The number of pods that there should be now. It differs from the manifests only while a
   * scenario scales.
   */
  expected: number
  #login: Promise<DatabaseLogin> | undefined
  /** The file whose scenarios the deployment was made for. Other files may use it afterwards. */
  readonly madeBy: string
  readonly #run: Run

  /**
   * Deploys the manifests and waits until every replica is ready. The deployment is undone with the
   * file, or with the scenario if it takes something over. That is also so when this fails.
   *
   * @throws PreflightError when the manifests can't be used, or when an object of that name exists
   * @throws InconclusiveError when the replicas don't get ready
   */
  static async bringUp(
    run: Run,
    file: string,
    {
      database,
      seams,
      env,
      adoption,
    }: {
      readonly database: Database
      readonly seams: Seams
      readonly env: Readonly<Record<string, string>>
      readonly adoption?: Adoption | undefined
    },
  ): Promise<Deployment> {
    const scenario = fileStem(file)
    const step = <T>(text: string, work: () => Promise<T>): Promise<T> =>
      run.timeline.span('step', { scenario, text }, work)
    const read = await step(`read ${setupPath(run, file)}`, async () => {
      const asWritten = await readSetup(run, file, (text) =>
        run.timeline.emit({ kind: NOTICE, text }),
      )
      return seams.manifests(adoption?.change(asWritten) ?? asWritten)
    })
    const workload = workloadOf(read, database.facts, run.target.namespace)
    const objects = withContainerEnv(read, workload.container, env)
    refuseUnfit(workload, database.facts)
    const predictions = await step('predict the zones of the volumes', () =>
      predictVolumes(run.cluster, objects, workload, workload.replicas + SPARE_ORDINALS),
    )
    const { access, secrets } = accessTo(objects, workload, database.facts, givenAccess(run, file))
    const parts = { database, workload, predictions, access }
    const deployment = new Deployment(run, file, parts)
    // An operator makes the Secret with its own access itself.
    const copies = [
      ...copiesOf(secrets, run.id),
      ...(await copiesFor(run, objects, givenAccess(run, file).given)),
    ]
    const origin = 'what is taken over'
    const taken = (adoption?.objects ?? []).map((object) => ({ object, origin }))
    const all = [...copies, ...taken, ...objects]
    // Start with one node. Nobody has looked yet whether the manifests lead it to a database of
    // other people, and then the other nodes would follow.
    const first = adoption === undefined ? startWithOne(all, workload) : all
    await step(`apply ${all.length} objects`, () =>
      applyObjects(run.cluster, run.journal, first, {
        namespace: run.target.namespace,
        ...(adoption === undefined ? { scope: 'file', scenario } : { scope: 'scenario' }),
      }),
    )
    await step(`wait for ${workload.replicas} replicas of ${setNames(workload)}`, () =>
      adoption === undefined ? deployment.#startGuarded() : deployment.awaitReady(),
    )
    return deployment
  }

  /**
   * Opens the deployment that an earlier file of the run has left, with the facts that the file
   * recorded.
   */
  static async reopen(run: Run, left: LeftDeployment, database: Database): Promise<Deployment> {
    const objects = await readSetup(run, left.madeBy)
    const workload = workloadOf(objects, database.facts, run.target.namespace)
    const { predictions } = left
    const given = givenAccess(run, left.madeBy)
    const { access } = accessTo(objects, workload, database.facts, given)
    return new Deployment(run, left.madeBy, { database, workload, predictions, access })
  }

  private constructor(
    run: Run,
    file: string,
    {
      database,
      workload,
      predictions,
      access,
    }: Pick<Deployment, 'database' | 'workload' | 'predictions' | 'access'>,
  ) {
    this.#run = run
    this.madeBy = file
    this.database = database
    this.workload = workload
    this.expected = workload.replicas
    this.predictions = predictions
    this.access = access
  }

  /**
   * Starts the first pod alone. The others follow once it has met nobody except the run's own pods.
   */
  async #startGuarded(): Promise<void> {
    const { namespace } = this.workload
    const { cluster } = this.#run
    const watch = new StrangerWatch(this.#run, this)
    await watch.during(async () => {
      // An operator starts the pods one after another, and the others know only the first.
      if (this.database.facts.operator) return this.awaitReady()
      this.expected = 1
      await this.awaitReady(1)
      await watch.afterFirst()
      await scaleTo(this, this.replicas, ({ set: { statefulSet: name }, replicas }) =>
        setReplicas(cluster, { namespace, name, replicas }),
      )
    })
  }

  /** The number of replicas in the manifests. */
  get replicas(): number {
    return this.workload.replicas
  }

  /** Name of a pod. The first pod has index 0, whatever its ordinal is. */
  podName(index: number): string {
    return podsOf(this.workload, index + 1)[index]?.name ?? ''
  }

  /** The address of a pod's database container for exec. */
  execTarget(name: string): ExecTarget {
    return { namespace: this.workload.namespace, name, container: this.workload.container }
  }

  /**
   * The login from the database's Secrets. It is read when first asked for, and kept only in this
   * process.
   */
  login(): Promise<DatabaseLogin> {
    this.#login ??= readLogin(this.#run.cluster, this.workload.namespace, this.access)
    return this.#login
  }

  /** All existing pods, by name, whatever their state. */
  async pods(): Promise<V1Pod[]> {
    const { namespace, selector, sets, owner } = this.workload
    const { items } = await this.#run.cluster.core.listNamespacedPod({
      namespace,
      labelSelector: selectorText(selector),
    })
    const ours = items.filter(({ metadata }) =>
      metadata?.ownerReferences?.some(
        ({ kind, name }) => kind === owner && sets.some(({ statefulSet }) => statefulSet === name),
      ),
    )
    return ours.toSorted((a, b) =>
      (a.metadata?.name ?? '').localeCompare(b.metadata?.name ?? '', 'en', { numeric: true }),
    )
  }

  /** The image of the database's container in the first existing pod. */
  async image(): Promise<string> {
    const [pod] = await this.pods()
    const found = pod?.spec?.containers.find(({ name }) => name === this.workload.container)
    if (found?.image !== undefined) return found.image
    throw new InconclusiveError(`${setNames(this.workload)} has no pod to take an image of.`)
  }

  /** The place of each existing pod. */
  async placements(): Promise<Placement[]> {
    const names = (await this.pods()).map(({ metadata }) => metadata?.name ?? '')
    const found = await Promise.all(
      names.map((name) => readPlacement(this.#run.cluster, this.workload.namespace, name)),
    )
    return found.filter((placement) => placement !== undefined)
  }

  /**
   * Waits until exactly this many pods exist and all are Ready.
   *
   * @throws InconclusiveError that says what each pod was doing when time ran out, or as soon as
   *   one can't get ready any more
   */
  async awaitReady(count = this.replicas): Promise<void> {
    const names = setNames(this.workload)
    const { cluster, timeline } = this.#run
    const problem = new StartProblem()
    const creation = new CreationProblem()
    const refusals = new StartRefusals(cluster, this.workload, this.database)
    const told = new Set<string>()
    const tell = (text: string, about = text): void => {
      if (!told.has(about)) timeline.emit({ kind: NOTICE, text })
      told.add(about)
    }
    const placement = new StartPlacement(cluster, tell)
    const tellProgress = progressTeller(this.#run)
    try {
      await until(
        { what: `${count} pods of ${names} to be Ready`, budget: 'statefulSetReady' },
        async () => {
          const pods = await this.pods()
          tellProgress(progressOf(pods, count))
          const events = pods.length < count ? await failedCreations(cluster, this.workload) : []
          const unmade = creation.find(events, pods)
          const hopeless = [
            ...unmade
              .filter(({ isHopeless }) => isHopeless)
              .map(({ pod, said }) => `Pod ${pod} can't be made: ${said}`),
            ...(await placement.find(pods)),
            ...(await refusals.find(pods)),
            ...problem.hopeless(pods),
          ]
          if (hopeless.length > 0) {
            const said = [...hopeless, ...refusals.lastWords()].join(' ')
            throw new InconclusiveError(said, READY_HINT)
          }
          for (const { pod, said } of unmade) tell(`Pod ${pod} can't be made yet: ${said}`, pod)
          for (const [container, text] of problem.passing(pods)) tell(text, container)
          const ready = pods.filter((pod) => isPodReady(pod)).length
          return (ready === count && pods.length === count) || describePods(pods, unmade)
        },
      )
    } catch (error) {
      if (!(error instanceof WaitTimeoutError)) throw error
      throw new InconclusiveError(`The pods of ${names} did not get ready.`, {
        cause: error,
        ...READY_HINT,
      })
    }
  }

  /**
   * Deletes everything that was made for the file, also with `--keep`, and waits until the volumes
   * are gone.
   */
  async tearDown(): Promise<void> {
    await tearDownFile(this.#run, this.madeBy, { keep: false })
  }
}

/** The settings for connections with the database of a file's scenarios. */
function givenAccess({ options }: Run, file: string) {
  const setup = setupOf(file)
  return { setup, given: options.access?.[setup] }
}

/** The same manifests, but with only one pod at the start. */
function startWithOne(
  objects: readonly ManifestObject[],
  workload: Workload,
): readonly ManifestObject[] {
  const sizes = sizesOf(workload, 1)
  return changeStatefulSet(({ metadata, spec }) => {
    const size = sizes.find(({ set }) => set.statefulSet === metadata?.name)
    if (spec && size) spec.replicas = size.replicas
  })(objects)
}

/** Secrets and ConfigMaps that the database needs and that must be copied to its namespace. */
async function copiesFor(
  run: Run,
  objects: readonly ManifestObject[],
  access: DatabaseAccess | undefined,
): Promise<ManifestObject[]> {
  const needed = neededObjects(objects, access)
  const { cluster, target, namespace } = run
  const { toCopy, problems } = await findNeeded(cluster, target.namespace, needed, namespace)
  const [problem] = problems
  if (problem) throw new PreflightError(problem.text, { hint: problem.todo })
  return copiesOf(toCopy, run.id)
}

const READY_HINT = { hint: 'The events and logs of its pods are in the run’s logs folder.' }

function describePods(pods: readonly V1Pod[], unmade: readonly UnmadePod[]): string {
  const all = [
    ...pods.map((pod) => describePod(pod)),
    ...unmade.map(({ pod, said }) => `${pod} not made: ${said}`),
  ]
  return all.join('; ') || 'no pod'
}

function describePod(pod: V1Pod): string {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {}
  const waiting = [...initContainerStatuses, ...containerStatuses].flatMap(
    ({ state }) => state?.waiting?.reason ?? [],
  )
  const unscheduled = (pod.status?.conditions ?? []).find(
    ({ type, status }) => type === 'PodScheduled' && status === 'False',
  )?.message
  const state = isPodReady(pod) ? 'Ready' : (pod.status?.phase ?? 'unknown')
  return [pod.metadata?.name, state, ...waiting, unscheduled].filter(Boolean).join(' ')
}
