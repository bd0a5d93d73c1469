import type { CoreV1Event, V1ObjectReference } from '@kubernetes/client-node'
import { RUN_LABEL } from '../../base/model/run-label.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import { randomLetters } from '../../base/std/ids.ts'
import { type Cluster, explainApiError } from '../../cluster/kube/client/cluster.ts'
import type { FaultPlan } from '../../faults/fault.ts'
import type { Run } from './run.ts'

/**
 * Kubernetes Events for the start and the end of a fault, for whoever is on call. They have no undo,
 * because they expire. No error here may reach a scenario: the roles of earlier releases forbid them.
 */

/** The beginning of the Events' names. */
export const EVENT_PREFIX = 'zonefall.'
/** Kubernetes keeps the Events of objects without a namespace here. */
export const EVENTS_OF_NODES = 'default'

const FAULT_LABEL = 'zonefall.io/fault'
const STARTED = 'FaultStarted'
const END_SUFFIX = '.end'

type EventsRun = Pick<Run, 'id' | 'timeline'> & {
  readonly target: Pick<Run['target'], 'kind'>
  readonly cluster: {
    readonly core: Pick<
      Cluster['core'],
      'createNamespacedEvent' | 'listEventForAllNamespaces' | 'readNamespacedPod'
    >
  }
}

/** The Events of one fault. */
export class FaultEvents {
  readonly #run: EventsRun
  readonly #fault: string
  #starts: readonly CoreV1Event[] = []
  #started: Promise<CoreV1Event[]> | undefined
  #ended: Promise<unknown> | undefined

  constructor(run: EventsRun, fault: string) {
    this.#run = run
    this.#fault = fault
  }

  /**
   * Finds the objects that get the Events. Call it before the fault, which may delete them.
   *
   * @param namespace of the database's pods
   */
  async prepare(plan: FaultPlan, namespace: string): Promise<void> {
    const { id, target } = this.#run
    const stop = `To stop it: kubectl -n ${CONSENT.namespace} delete configmap ${CONSENT.name}`
    const message = `zonefall's run ${id} injects the fault ${this.#fault} as a test. ${plan.text}`
    this.#starts = (await objectsHit(this.#run, plan, namespace)).map((involvedObject) => ({
      metadata: {
        name: `${EVENT_PREFIX}${id}.${randomLetters(8)}`,
        namespace: involvedObject.namespace ?? EVENTS_OF_NODES,
        labels: { [RUN_LABEL]: id, [FAULT_LABEL]: this.#fault },
      },
      involvedObject,
      reason: STARTED,
      message: target.kind === 'lab' ? message : `${message} ${stop}`,
    }))
  }

  /** Doesn't wait, so that the fault's times stay its own. */
  start(): void {
    this.#started = post(this.#run, this.#starts)
  }

  /** Only the first call after the start has an effect. */
  async end(): Promise<void> {
    this.#ended ??= this.#started?.then((starts) => post(this.#run, starts.map(endOf)))
    await this.#ended
  }
}

/** Ends the faults of a run whose worker could not. It needs only the cluster, so any machine can. */
export async function endOpenFaults(run: EventsRun): Promise<void> {
  const labelSelector = `${RUN_LABEL}=${run.id},${FAULT_LABEL}`
  const listed = await run.cluster.core.listEventForAllNamespaces({ labelSelector }).catch(() => {})
  const events = listed?.items ?? []
  const names = new Set(events.map(({ metadata }) => metadata.name))
  const open = events.filter(
    ({ reason, metadata }) => reason === STARTED && !names.has(`${metadata.name}${END_SUFFIX}`),
  )
  await post(run, open.map(endOf))
}

/** The nodes that a fault touches, or else its pods, or else the database's namespace. */
async function objectsHit(
  { cluster }: EventsRun,
  { touches }: FaultPlan,
  namespace: string,
): Promise<V1ObjectReference[]> {
  const named = (prefix: string): string[] =>
    [...new Set(touches)].flatMap((one) => (one.startsWith(prefix) ? one.slice(prefix.length) : []))
  // As in the kubelet's Events, the name stands for the UID. `kubectl describe node` looks for that.
  const nodes = named('node/').map((name) => ({ kind: 'Node', name, uid: name }))
  if (nodes.length > 0) return nodes
  const pods = await Promise.all(
    named('pod/').map(async (name) => {
      const pod = await cluster.core.readNamespacedPod({ namespace, name }).catch(() => undefined)
      return { kind: 'Pod', namespace, name, uid: pod?.metadata?.uid ?? '' }
    }),
  )
  return pods.length > 0 ? pods : [{ kind: 'Namespace', name: namespace }]
}

function endOf({ metadata, involvedObject }: CoreV1Event): CoreV1Event {
  const { name, namespace = EVENTS_OF_NODES, labels = {} } = metadata
  return {
    metadata: { name: `${name}${END_SUFFIX}`, namespace, labels },
    involvedObject,
    reason: 'FaultEnded',
    message: `zonefall's run ${labels[RUN_LABEL]} has ended the fault ${labels[FAULT_LABEL]}.`,
  }
}

/** @returns the Events that were created */
async function post(
  { cluster, timeline }: EventsRun,
  events: readonly CoreV1Event[],
): Promise<CoreV1Event[]> {
  const now = new Date()
  const common = { type: 'Normal', count: 1, firstTimestamp: now, lastTimestamp: now }
  const create = (event: CoreV1Event): Promise<CoreV1Event> =>
    cluster.core.createNamespacedEvent({
      namespace: event.metadata.namespace ?? EVENTS_OF_NODES,
      body: Object.assign({ source: { component: 'zonefall' } }, common, event),
    })
  const ends = await Promise.allSettled(events.map(create))
  const failed = ends.find((end) => end.status === 'rejected')
  if (failed) {
    const text = `A Kubernetes Event could not be created: ${explainApiError(failed.reason)}`
    timeline.emit({ kind: 'event.problem', text })
  }
  return ends.flatMap((end) => (end.status === 'fulfilled' ? end.value : []))
}
