import { z } from 'zod'
import type { NodeLabels } from '../../lib/base/model/lab-shape.ts'
import type { ApiClient } from './api-client.ts'

const RESERVED = /(^|\.)(kubernetes|k8s)\.io\//
const ALLOWED =
  /^((kubelet|node)\.kubernetes\.io\/.+|(topology|failure-domain\.beta)\.kubernetes\.io\/(zone|region)|beta\.kubernetes\.io\/instance-type)$/

/** Whether a kubelet may give its own node this label: `IsKubeletLabel` in k8s.io/kubelet. */
export function isKubeletLabel(key: string): boolean {
  return !RESERVED.test(key) || ALLOWED.test(key)
}

const nodeList = z.object({
  items: z.array(
    z.object({
      metadata: z.object({
        name: z.string(),
        uid: z.string(),
        labels: z.record(z.string(), z.string()),
      }),
    }),
  ),
})

/** Adds the labels that only an administrator may set, such as `node-role.kubernetes.io/db`. */
export async function addReservedLabels(
  api: ApiClient,
  labelsOf: (node: string) => NodeLabels,
): Promise<void> {
  for (const { metadata } of nodeList.parse(await api.get('/api/v1/nodes')).items) {
    const wanted = Object.entries(labelsOf(metadata.name)).filter(([key]) => !isKubeletLabel(key))
    if (wanted.every(([key]) => key in metadata.labels)) continue
    // With the UID, this can't create a node again that was just deleted.
    const labelled = { ...metadata, labels: Object.fromEntries(wanted) }
    await api.apply({ apiVersion: 'v1', kind: 'Node', metadata: labelled })
  }
}
