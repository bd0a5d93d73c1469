import { type Cluster, orAbsent } from '../../lib/cluster/kube/client/cluster.ts'
import { CONSENT } from '../../lib/base/model/safety-rules.ts'

/** Creates zonefall's own namespace unless it exists. On EKS, the file that `zonefall init` writes has it. */
export async function createOwnNamespace({ core }: Cluster): Promise<void> {
  const { namespace: name } = CONSENT
  if (await orAbsent(core.readNamespace({ name }))) return
  await core.createNamespace({ body: { metadata: { name } } })
}
