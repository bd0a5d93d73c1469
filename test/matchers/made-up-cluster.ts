import type { V1PersistentVolume, V1PersistentVolumeClaim, V1Pod } from '@kubernetes/client-node'
import { vi } from 'vitest'
import { ApiError } from '../../lib/cluster/kube/client/transient.ts'
import { readPlacement } from '../../lib/cluster/probes/placement.ts'
import { PodRecorder } from '../../lib/cluster/probes/scheduling.ts'
import { WatchHub } from '../../lib/cluster/kube/watch/hub.ts'
import type { ScenarioContext } from '../../lib/runner/scenario/context.ts'
import { Deployment } from '../../lib/runner/scenario/deployment/deployment.ts'
import type { OwnDeployment } from '../../lib/runner/scenario/deployment/ownership.ts'
import { PodHandle } from '../../lib/runner/scenario/pods/pod-handle.ts'
import type { Bench } from './frame.ts'

const ZONE = 'topology.kubernetes.io/zone'
export const ZONES = ['a', 'b', 'c'].map((name) => ({ name, nodes: [{ name: `node-${name}` }] }))

export interface PodState {
  /** Default: the pod's name. */
  readonly uid?: string
  /** Without one, the pod is Pending. */
  readonly zone?: string
  /** Default: whether it has a zone. */
  readonly isReady?: boolean
  readonly isDeleting?: boolean
  readonly unschedulable?: string
}

/** A StatefulSet `db` in a cluster of plain data. The probes, the watch and the handles are real. */
export class MadeUpCluster {
  readonly pods = new Map<string, V1Pod>()
  readonly claims = new Map<string, V1PersistentVolumeClaim>()
  readonly volumes = new Map<string, V1PersistentVolume>()
  /** Each has one node. */
  readonly zones = new Set(ZONES.map(({ name }) => name))
  readonly cordoned = new Set<string>()
  /** What the servers say is wrong. */
  problems: string[] | undefined
  /** Why the watch of pods is down. */
  watchProblem: string | undefined
  readonly context: ScenarioContext
  readonly #listeners = new Set<(news: object) => void>()
  readonly #deployment: Promise<OwnDeployment>

  /** @param zones of each pod, and of its volume if it has one */
  constructor({ control, timeline }: Bench, zones: readonly string[], { hasVolumes = true } = {}) {
    // The virtual clock doesn't reach Node's own timers.
    vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
      const controller = new AbortController()
      setTimeout(() => controller.abort(), ms)
      return controller.signal
    })
    for (const [index, zone] of zones.entries()) {
      if (hasVolumes) this.setVolume(index, zone)
      this.setPod(index, { zone })
    }
    const run = {
      cluster: this.#cluster(),
      timeline,
      target: { zones: ZONES },
      stages: [],
      before: {},
    }
    const sets = [{ statefulSet: 'db', replicas: zones.length, claims: [{ template: 'data' }] }]
    const predictions = (hasVolumes ? zones : []).map((zone, index) => ({
      index,
      claim: `data-db-${index}`,
      zone,
      why: 'it is made up',
    }))
    this.#deployment = standIn(
      Deployment.attach(
        standIn(run),
        standIn<OwnDeployment>({
          database: { facts: { name: 'db' }, problems: async () => this.problems },
          workload: {
            namespace: 'ns',
            selector: {},
            owner: 'StatefulSet',
            sets,
            replicas: zones.length,
          },
          owned: { predictions, companions: [] },
        }),
      ),
    )
    this.context = standIn({
      control,
      run,
      snapshot: () => run.cluster,
      waiting: [],
      faultState: { caused: [] },
      seams: { whileHeld: async () => undefined },
      ready: async () => undefined,
      deployment: () => this.#deployment,
      record: async (name: string) => new PodRecorder(this.#hub(), name),
    })
  }

  /** The handle of the first pod, as it is now. */
  async pod(): Promise<PodHandle> {
    const placement = await readPlacement(this.context.run.cluster, 'ns', 'db-0')
    return new PodHandle(this.context, await this.#deployment, placement!, undefined)
  }

  setPod(index: number, state: PodState): void {
    const name = `db-${index}`
    const { uid = name, zone, isReady = zone !== undefined, isDeleting, unschedulable } = state
    const claimName = `data-${name}`
    const pod: V1Pod = {
      metadata: {
        name,
        uid,
        ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: 'db' }],
        ...(isDeleting && { deletionTimestamp: new Date() }),
      },
      spec: {
        containers: [],
        ...(zone !== undefined && { nodeName: `node-${zone}` }),
        volumes: this.claims.has(claimName)
          ? [{ name: 'data', persistentVolumeClaim: { claimName } }]
          : [],
      },
      status: {
        podIP: `10.0.0.${index + 1}`,
        conditions: [
          { type: 'Ready', status: isReady ? 'True' : 'False' },
          ...(unschedulable === undefined
            ? []
            : [
                {
                  type: 'PodScheduled',
                  status: 'False',
                  reason: 'Unschedulable',
                  message: unschedulable,
                },
              ]),
        ],
      },
    }
    this.pods.set(name, pod)
    this.#tell('changed', pod)
  }

  removePod(index: number): void {
    const pod = this.pods.get(`db-${index}`)
    this.pods.delete(`db-${index}`)
    this.#tell('deleted', pod)
  }

  setVolume(index: number, zone: string, name = `pv-${index}`): void {
    const claim = `data-db-${index}`
    this.claims.set(claim, {
      metadata: { name: claim, uid: claim },
      spec: { volumeName: name },
      status: { phase: 'Bound' },
    })
    const matchExpressions = [{ key: ZONE, operator: 'In', values: [zone] }]
    this.volumes.set(name, {
      metadata: { name },
      spec: {
        csi: { driver: 'ebs.csi.aws.com', volumeHandle: `vol-${name}` },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      },
    })
  }

  #tell(type: string, object: V1Pod | undefined): void {
    const news = { kind: 'pod', type, object, atMs: performance.now() }
    for (const listener of this.#listeners) listener(news)
  }

  #hub(): WatchHub {
    return Object.assign(Object.create(WatchHub.prototype), {
      state: () => this.pods,
      problem: () => this.watchProblem,
      subscribe: (listener: (news: object) => void) => {
        this.#listeners.add(listener)
        return () => this.#listeners.delete(listener)
      },
    })
  }

  #cluster(): object {
    const nodes = (): Map<string, object> =>
      new Map(
        [...this.zones].map((zone) => [
          `node-${zone}`,
          {
            metadata: { name: `node-${zone}`, labels: { [ZONE]: zone } },
            spec: { unschedulable: this.cordoned.has(zone) },
            status: { allocatable: { pods: '10' } },
          },
        ]),
      )
    const none = listing(() => new Map())
    return {
      core: {
        listNode: listing(nodes),
        listNamespacedPod: listing(() => this.pods),
        listPodForAllNamespaces: listing(() => this.pods),
        listNamespacedPersistentVolumeClaim: listing(() => this.claims),
        readNode: reading(nodes),
        readNamespacedPod: reading(() => this.pods),
        readNamespacedPersistentVolumeClaim: reading(() => this.claims),
        readPersistentVolume: reading(() => this.volumes),
      },
      storage: { listCSINode: none, listVolumeAttachment: none },
    }
  }
}

/** An object with only those members that the case reaches. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- Its place gives the type.
export function standIn<Whole>(part: object): Whole {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- A missing member fails the case.
  return part as Whole
}

function listing(objects: () => Map<string, object>): () => Promise<{ items: object[] }> {
  return async () => ({ items: [...objects().values()] })
}

function reading(objects: () => Map<string, object>): (query: { name: string }) => Promise<object> {
  return async ({ name }) => {
    const found = objects().get(name)
    if (!found) throw new ApiError(404, 'not found')
    return found
  }
}
