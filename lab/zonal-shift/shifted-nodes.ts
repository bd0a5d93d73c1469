import { z } from 'zod'
import { type ApiClient, unlessGone } from '../cluster/api-client.ts'

/** Source: aws-samples/fis-template-library, "eks-automode-az-impairment". */
const TAINT = { key: 'eks-arc-zonal-shift/impaired-zone', effect: 'NoSchedule' } as const

const nodeList = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ name: z.string(), resourceVersion: z.string() }),
      spec: z.object({ taints: z.array(z.looseObject({ key: z.string() })).default([]) }),
    }),
  ),
})

/**
 * Cordons and taints the nodes of a zone, or takes both back. As on EKS, that also opens a node that
 * somebody else has cordoned. A node that somebody opens during the shift stays open.
 *
 * @throws if somebody has changed a node in the same moment; the next call goes on
 */
export async function shiftNodes(api: ApiClient, zone: string, isShifted: boolean): Promise<void> {
  const selector = encodeURIComponent(`topology.kubernetes.io/zone=${zone}`)
  const { items } = nodeList.parse(await api.get(`/api/v1/nodes?labelSelector=${selector}`))
  for (const { metadata, spec } of items) {
    const others = spec.taints.filter(({ key }) => key !== TAINT.key)
    const isTainted = others.length < spec.taints.length
    if (isTainted === isShifted) continue
    const wanted = isShifted
      ? { unschedulable: true, taints: [...others, TAINT] }
      : { unschedulable: null, taints: others }
    await unlessGone(api.patch(`/api/v1/nodes/${metadata.name}`, { metadata, spec: wanted }))
  }
}
