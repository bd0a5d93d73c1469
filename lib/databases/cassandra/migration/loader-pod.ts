import type { V1Pod } from '@kubernetes/client-node'
import { applyObjects } from '../../../cluster/manifests/apply.ts'
import { execInPod } from '../../../cluster/kube/streams/exec.ts'
import { manifestsInScope } from '../../../cluster/manifests/transform/in-scope.ts'
import { isPodReady } from '../../../cluster/kube/pod-state.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { randomLetters } from '../../../base/std/ids.ts'
import { until } from '../../../base/std/poll.ts'
import type { ScenarioContext } from '../../../runner/scenario/context.ts'
import type { Deployment } from '../../../runner/scenario/deployment/deployment.ts'

const ZONE_LABEL = 'topology.kubernetes.io/zone'
/**
 * The folder where a loader's volume is mounted. Without a volume, the folder is on the machine's
 * own disk.
 */
export const LOADER_ROOT = '/volume'
const CONTAINER = 'loader'

/** An existing EBS volume that a pod mounts without formatting it. */
export interface MountedVolume {
  readonly volumeId: string
  readonly sizeGiB: number
}

/**
 * A pod with the database's tools, in the zone of a database's pod. A person would run the tools in
 * such a pod too, because the database's own container has memory only for the database.
 */
export class LoaderPod {
  readonly #context: ScenarioContext
  readonly #namespace: string
  readonly #name: string

  /**
   * Starts the pod and waits for it. The pod is deleted with the scenario. The caller deletes its
   * volume.
   */
  static async start(
    context: ScenarioContext,
    deployment: Deployment,
    zone: string,
    volume?: MountedVolume,
  ): Promise<LoaderPod> {
    const { cluster, journal, target } = context.run
    const { namespace } = deployment.workload
    const name = `zonefall-loader-${randomLetters(6)}`
    const image = await deployment.image()
    const objects = [
      ...(volume === undefined ? [] : volumeObjects(name, zone, volume)),
      podObject(name, image, zone, volume !== undefined),
    ]
    await applyObjects(
      cluster,
      journal,
      manifestsInScope(
        objects.map((object) => ({ object, origin: 'a pod that loads' })),
        target.scope,
      ),
      { namespace, scope: 'scenario' },
    )
    await until({ what: `pod ${name} to be Ready`, budget: 'podReady' }, async () => {
      const pod = await cluster.core.readNamespacedPod({ namespace, name })
      return isPodReady(pod) || (pod.status?.phase ?? '?')
    })
    return new LoaderPod(context, namespace, name)
  }

  private constructor(context: ScenarioContext, namespace: string, name: string) {
    this.#context = context
    this.#namespace = namespace
    this.#name = name
  }

  /**
   * Runs a script and returns its output.
   *
   * @throws InconclusiveError with the end of its output when it fails
   */
  async run(script: string, timeoutMs: number): Promise<string> {
    const { stdout, stderr, exitCode } = await execInPod(this.#context.run.cluster, {
      namespace: this.#namespace,
      pod: this.#name,
      container: CONTAINER,
      command: ['bash', '-c', script],
      timeoutMs,
    })
    if (exitCode === 0) return stdout
    const words = (stderr.trim() || stdout.trim()).split('\n').slice(-5).join(' ')
    throw new InconclusiveError(
      `A script in pod ${this.#name} ended with exit code ${exitCode}: ${words}`,
    )
  }
}

const podObject = (
  name: string,
  image: string,
  zone: string,
  hasVolume: boolean,
): V1Pod & { readonly metadata: { readonly name: string } } => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: {
    nodeSelector: { [ZONE_LABEL]: zone },
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: CONTAINER,
        image,
        command: ['sleep', 'infinity'],
        resources: { requests: { cpu: '50m', memory: '512Mi' }, limits: { memory: '512Mi' } },
        volumeMounts: [{ name: 'volume', mountPath: LOADER_ROOT }],
      },
    ],
    volumes: [
      {
        name: 'volume',
        ...(hasVolume ? { persistentVolumeClaim: { claimName: name } } : { emptyDir: {} }),
      },
    ],
  },
})

/**
 * A persistent volume and a claim for it, both with the pod's name. The EBS volume stays when they
 * are deleted.
 */
function volumeObjects(name: string, zone: string, { volumeId, sizeGiB }: MountedVolume) {
  const capacity = { storage: `${sizeGiB}Gi` }
  const accessModes = ['ReadWriteOnce']
  const terms = [{ matchExpressions: [{ key: ZONE_LABEL, operator: 'In', values: [zone] }] }]
  return [
    {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name },
      spec: {
        capacity,
        accessModes,
        persistentVolumeReclaimPolicy: 'Retain',
        storageClassName: '',
        csi: { driver: 'ebs.csi.aws.com', volumeHandle: volumeId, fsType: 'ext4' },
        nodeAffinity: { required: { nodeSelectorTerms: terms } },
      },
    },
    {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name },
      spec: {
        accessModes,
        storageClassName: '',
        volumeName: name,
        resources: { requests: capacity },
      },
    },
  ]
}
