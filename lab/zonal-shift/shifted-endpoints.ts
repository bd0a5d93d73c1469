/**
 * EKS has an EndpointSlice controller of its own, and the lab runs Kubernetes' one. So during a shift,
 * an admission webhook takes the zone's endpoints out of all that this controller writes.
 */
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { createServer } from 'node:https'
import { json } from 'node:stream/consumers'
import { z } from 'zod'
import { type ApiClient, unlessGone } from '../cluster/api-client.ts'
import type { CertificateAuthority } from '../cluster/certificates.ts'
import { messageOf } from '../std/error-facts.ts'

/** In the lab's own network, on the API server's loopback interface. */
const PORT = 8001
const WEBHOOK = 'zonal-shift.zonefall.io'
const WEBHOOK_API = 'admissionregistration.k8s.io/v1'
const SLICE_API = '/apis/discovery.k8s.io/v1'
const SERVICE_NAME = 'kubernetes.io/service-name'
const OF_CONTROLLER = {
  key: 'endpointslice.kubernetes.io/managed-by',
  value: 'endpointslice-controller.k8s.io',
} as const

const sliceSchema = z.object({
  metadata: z.object({
    // A new slice has no name yet.
    name: z.string().default(''),
    namespace: z.string(),
    labels: z.record(z.string(), z.string()),
  }),
  endpoints: z
    .array(z.looseObject({ zone: z.string().optional() }))
    .nullish()
    .transform((endpoints) => endpoints ?? []),
})
export type Slice = z.infer<typeof sliceSchema>
const listSchema = z.object({ items: z.array(sliceSchema) })
const reviewSchema = z.object({ request: z.object({ uid: z.string(), object: sliceSchema }) })

/**
 * The endpoints that a slice keeps. A Service that has all of its endpoints in the zone keeps them.
 * Source: EKS user guide, "Learn about ARC zonal shift", on the fail-safe.
 *
 * @param stored the slices of the cluster, perhaps with an earlier version of this one
 */
export function keptEndpoints(
  slice: Slice,
  stored: readonly Slice[],
  zone: string,
): Slice['endpoints'] {
  const { name, namespace, labels } = slice.metadata
  const siblings = stored.filter(
    ({ metadata }) =>
      metadata.namespace === namespace &&
      metadata.name !== name &&
      metadata.labels[SERVICE_NAME] === labels[SERVICE_NAME],
  )
  const outside = ({ endpoints }: Slice): Slice['endpoints'] =>
    endpoints.filter((endpoint) => endpoint.zone !== zone)
  return [slice, ...siblings].some((one) => outside(one).length > 0)
    ? outside(slice)
    : slice.endpoints
}

export class ShiftedEndpoints {
  readonly #api: ApiClient
  readonly #ca: CertificateAuthority
  #zone: string | undefined
  #serving: Promise<void> | undefined

  constructor(api: ApiClient, ca: CertificateAuthority) {
    this.#api = api
    this.#ca = ca
  }

  /** Call it again and again during a shift, because the API server needs a moment to load a webhook. */
  async remove(zone: string): Promise<void> {
    await (this.#serving ??= this.#serve())
    if (this.#zone === undefined) await this.#register()
    this.#zone = zone
    const slices = await this.#list()
    await this.#resync(
      slices.filter((slice) => keptEndpoints(slice, slices, zone).length < slice.endpoints.length),
    )
  }

  async restore(): Promise<void> {
    this.#zone = undefined
    await unlessGone(
      this.#api.delete(`/apis/${WEBHOOK_API}/mutatingwebhookconfigurations/${WEBHOOK}`),
    )
    await this.#resync(await this.#list())
  }

  async #list(): Promise<Slice[]> {
    const selector = encodeURIComponent(`${OF_CONTROLLER.key}=${OF_CONTROLLER.value}`)
    return listSchema.parse(
      await this.#api.get(`${SLICE_API}/endpointslices?labelSelector=${selector}`),
    ).items
  }

  /** The controller writes a slice anew if somebody has changed its labels. That removes this label. */
  async #resync(slices: readonly Slice[]): Promise<void> {
    const labels = { 'zonefall.io/resync': String(Date.now()) }
    for (const { metadata } of slices) {
      const path = `${SLICE_API}/namespaces/${metadata.namespace}/endpointslices/${metadata.name}`
      await unlessGone(this.#api.patch(path, { metadata: { labels } }))
    }
  }

  #register(): Promise<void> {
    return this.#api.apply({
      apiVersion: WEBHOOK_API,
      kind: 'MutatingWebhookConfiguration',
      metadata: { name: WEBHOOK },
      webhooks: [
        {
          name: WEBHOOK,
          admissionReviewVersions: ['v1'],
          sideEffects: 'None',
          failurePolicy: 'Fail',
          clientConfig: {
            url: `https://127.0.0.1:${PORT}/`,
            caBundle: Buffer.from(this.#ca.certificate).toString('base64'),
          },
          objectSelector: { matchLabels: { [OF_CONTROLLER.key]: OF_CONTROLLER.value } },
          rules: [
            {
              apiGroups: ['discovery.k8s.io'],
              apiVersions: ['v1'],
              resources: ['endpointslices'],
              operations: ['CREATE', 'UPDATE'],
            },
          ],
        },
      ],
    })
  }

  async #serve(): Promise<void> {
    const hosts = ['127.0.0.1']
    const { certificate, key } = await this.#ca.issue({
      commonName: WEBHOOK,
      usage: 'server',
      hosts,
    })
    const server = createServer({ cert: certificate, key }, (request, response) => {
      this.#review(request).then(
        (answer) => response.setHeader('content-type', 'application/json').end(answer),
        (error: unknown) => response.writeHead(500).end(messageOf(error)),
      )
    })
    await once(server.listen(PORT, '127.0.0.1').unref(), 'listening')
  }

  async #review(request: IncomingMessage): Promise<string> {
    const { uid, object: slice } = reviewSchema.parse(await json(request)).request
    const stored = await this.#list()
    const kept =
      this.#zone === undefined ? slice.endpoints : keptEndpoints(slice, stored, this.#zone)
    const patch = JSON.stringify([{ op: 'replace', path: '/endpoints', value: kept }])
    const change = kept.length < slice.endpoints.length && {
      patchType: 'JSONPatch',
      patch: Buffer.from(patch).toString('base64'),
    }
    return JSON.stringify({
      apiVersion: 'admission.k8s.io/v1',
      kind: 'AdmissionReview',
      response: { uid, allowed: true, ...change },
    })
  }
}
