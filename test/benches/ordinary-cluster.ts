import { until } from '../../lib/base/std/poll.ts'
import type { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import { NODE_IMAGE, rootPod } from '../../lib/cluster/manifests/root-pod.ts'

/** Nothing listens there. The nodes have the images under its names already. */
export const MIRROR = '127.0.0.1:1/mirror'
export const SPILO = 'ghcr.io/zalando/spilo-17:4.0-p2'

const CONTROL_PLANE = '10.0.0.2'

/** What the security group of Terraform's EKS module lets into a node. */
const SECURITY_GROUP = [
  '-N GROUP',
  ...[443, 4443, 6443, 8443, 9443, 10_250].map(
    (port) => `-A GROUP -s ${CONTROL_PLANE} -p tcp --dport ${port} -j RETURN`,
  ),
  `-A GROUP -s ${CONTROL_PLANE} -j DROP`,
  ...['udp --dport 53', 'tcp --dport 53', 'tcp --dport 1025:65535'].map(
    (match) => `-A GROUP -p ${match} -j RETURN`,
  ),
  '-A GROUP -j DROP',
  '-A PREROUTING -i eth0 -m conntrack --ctstate NEW -j GROUP',
]

/** Closes the node's ports, and gives it the mirror's images. */
export async function prepareNode({ core }: Cluster, nodeName: string): Promise<void> {
  const script = [
    'grep eth0: /proc/net/dev',
    ...SECURITY_GROUP.map((rule) => `iptables --wait -t mangle ${rule}`),
    // The kubelet would ask the registry again for an image that it has pulled under another name.
    ...[NODE_IMAGE, SPILO, 'docker.io/library/cassandra:5.0'].flatMap((image) => [
      `ctr --namespace k8s.io images pull --local --hosts-dir /etc/containerd/certs.d ${image} >/dev/null`,
      `ctr --namespace k8s.io images tag ${image} ${MIRROR}/${image}`,
    ]),
  ].join('\n')
  const named = { namespace: 'kube-system', name: `prepare-${nodeName}` }
  const body = rootPod(
    named,
    { command: ['chroot', '/proc/1/root', 'sh', '-ec', script] },
    { nodeName },
  )
  await core.createNamespacedPod({ ...named, body })
  await until({ what: `node ${nodeName} to be prepared`, budget: 'podReady' }, async () => {
    const { phase = 'no phase' } = (await core.readNamespacedPod(named)).status ?? {}
    if (phase === 'Failed') throw new Error(await core.readNamespacedPodLog(named))
    return phase === 'Succeeded' || phase
  })
  await core.deleteNamespacedPod(named)
}

/** Outside kube-system, pods need the mirror's images, requests and the label `app`. */
export async function enforceRules({ objects }: Cluster): Promise<void> {
  const common = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    metadata: { name: 'house-rules' },
  }
  const rules = {
    'images must come from the mirror': `object.spec.containers.all(c, c.image.startsWith('${MIRROR}/'))`,
    'containers must have requests': 'object.spec.containers.all(c, has(c.resources.requests))',
    'pods must have the label app':
      "has(object.metadata.labels) && 'app' in object.metadata.labels",
  }
  const notSystem = {
    key: 'kubernetes.io/metadata.name',
    operator: 'NotIn',
    values: ['kube-system'],
  }
  await objects.create({
    ...common,
    kind: 'ValidatingAdmissionPolicy',
    spec: {
      matchConstraints: {
        namespaceSelector: { matchExpressions: [notSystem] },
        resourceRules: [
          { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] },
        ],
      },
      validations: Object.entries(rules).map(([message, expression]) => ({ message, expression })),
    },
  })
  await objects.create({
    ...common,
    kind: 'ValidatingAdmissionPolicyBinding',
    spec: { policyName: common.metadata.name, validationActions: ['Deny'] },
  })
}
