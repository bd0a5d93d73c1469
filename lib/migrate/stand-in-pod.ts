/** A stand-in is a pod of the migration without its programs and its data. */
import type { V1Container, V1Pod, V1PodSpec, V1StatefulSet } from '@kubernetes/client-node'
import { ZONE_LABEL } from '../cluster/kube/volume-affinity.ts'
import { withEmptyClaims } from '../cluster/manifests/workload/empty-claims.ts'

/** The label of stand-ins, and of the objects that exist only for them. */
export const STAND_IN_LABEL = 'zonefall.io/stand-in'

/** If zonefall is killed, the stand-ins give their room back after this time. */
const LIFE_SECONDS = 1800

/** The pod that a StatefulSet will create, with empty volumes in place of its claims. */
export function futurePod({ spec }: V1StatefulSet, name: string, namespace: string): V1Pod {
  const { metadata, spec: own = { containers: [] } } = spec?.template ?? {}
  const claimed = (spec?.volumeClaimTemplates ?? []).flatMap((one) => one.metadata?.name ?? [])
  const volumes = withEmptyClaims(own.volumes ?? [], claimed)
  const labels = {
    ...metadata?.labels,
    'statefulset.kubernetes.io/pod-name': name,
    'apps.kubernetes.io/pod-index': name.slice(name.lastIndexOf('-') + 1),
  }
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, labels, annotations: metadata?.annotations ?? {} },
    spec: Object.assign({}, own, { volumes }),
  }
}

/**
 * Keeps the images, the requests, the placement, the variables and the mounted Secrets. No command,
 * hook or probe of the manifests runs, so nothing can reach the live ring.
 */
export function standInFor({ metadata, spec }: V1Pod, zone: string): V1Pod {
  const {
    containers,
    initContainers = [],
    volumes = [],
    // With a priority, a stand-in could push other pods out.
    priorityClassName: _class,
    priority: _priority,
    preemptionPolicy: _preemption,
    // With these, it could get the DNS name of a seed.
    hostname: _hostname,
    subdomain: _subdomain,
    ...rest
  }: V1PodSpec = spec ?? { containers: [] }
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: Object.assign({}, metadata, { name: `${metadata?.name}-stand-in` }),
    spec: {
      ...rest,
      nodeSelector: { ...rest.nodeSelector, [ZONE_LABEL]: zone },
      initContainers: initContainers.map((one) =>
        one.restartPolicy === 'Always'
          ? Object.assign(idle(one, LIFE_SECONDS), { restartPolicy: 'Always' })
          : idle(one, 0),
      ),
      containers: containers.map((one) => idle(one, LIFE_SECONDS)),
      // The kubelet may change the owner of all files on a claim that others use.
      volumes: volumes.map((one) =>
        one.persistentVolumeClaim || one.ephemeral ? { name: one.name, emptyDir: {} } : one,
      ),
      // It is never Ready, so no Service sends it a client.
      readinessGates: [{ conditionType: STAND_IN_LABEL }],
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
    },
  }
}

function idle(container: V1Container, seconds: number): V1Container {
  const {
    args: _args,
    lifecycle: _lifecycle,
    livenessProbe: _liveness,
    readinessProbe: _readiness,
    startupProbe: _startup,
    volumeDevices: _devices,
    // These would restart a container, which a pod that never restarts may not do.
    resizePolicy: _resize,
    restartPolicyRules: _rules,
    restartPolicy: _restart,
    ...rest
  } = container
  return { ...rest, command: ['sh', '-c', `exec sleep ${seconds}`] }
}
