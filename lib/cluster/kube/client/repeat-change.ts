import { HttpMethod, PatchStrategy, RequestContext, ResponseContext } from '@kubernetes/client-node'
import { z } from 'zod'

const strings = z.record(z.string(), z.string()).default({})
const objectSchema = z.object({
  metadata: z.object({
    name: z.string().min(1),
    creationTimestamp: z.string().nullish(),
    labels: strings,
    annotations: strings,
  }),
})
const deletionSchema = z.object({ preconditions: z.object({ uid: z.string().min(1) }) })
const evictionSchema = z.object({ deleteOptions: deletionSchema })

/** A pod's controller gives its replacement the same name within milliseconds. */
const ONE_POD = /\/namespaces\/[^/]+\/pods\/[^/]+$/
/** A collection, and no subresource such as an eviction. */
const COLLECTION = /\/(api|apis\/[^/]+)\/[^/]+(\/namespaces\/[^/]+)?\/[^/]+$/
/** Both times of the API server are whole seconds. */
const ROUNDING_MS = 2000

/** Whether a second copy of a change can do no more than the first, which may have been made. */
export function isIdempotent(request: RequestContext): boolean {
  const { pathname } = new URL(request.getUrl())
  const [method, body] = [request.getHttpMethod(), request.getBody()]
  if (method === HttpMethod.PATCH) {
    return request.getHeaders()['Content-Type'] !== PatchStrategy.JsonPatch
  }
  if (method === HttpMethod.DELETE) {
    return !ONE_POD.test(pathname) || parsed(deletionSchema, body) !== undefined
  }
  if (method === HttpMethod.POST) {
    if (pathname.endsWith('/eviction')) return parsed(evictionSchema, body) !== undefined
    return COLLECTION.test(pathname) && parsed(objectSchema, body) !== undefined
  }
  return method === HttpMethod.PUT
}

export interface Repetition {
  readonly request: RequestContext
  /** The status with which the API server has refused the repeated change. */
  readonly status: number | undefined
  readonly sinceFirstTryMs: () => number
  readonly read: (request: RequestContext) => Promise<ResponseContext>
}

/**
 * The answer that got lost, if a repeated change was refused only because the first try had made it.
 * An object counts as created by that try if it is no older, and has its labels and annotations.
 */
export async function lostAnswerOf(
  repetition: Repetition,
): Promise<ResponseContext | 'not ours' | undefined> {
  const { request, status, sinceFirstTryMs, read } = repetition
  const method = request.getHttpMethod()
  const { origin, pathname } = new URL(request.getUrl())
  if (method === HttpMethod.DELETE || pathname.endsWith('/eviction')) {
    // 409: a successor has the pod's name by now.
    const isGone = status === 404 || (status === 409 && pathname.includes('/pods/'))
    return isGone ? answerWith('{}') : undefined
  }
  const sent = parsed(objectSchema, request.getBody())?.metadata
  if (method !== HttpMethod.POST || status !== 409 || !sent) return undefined

  const url = `${origin}${pathname}/${encodeURIComponent(sent.name)}`
  const { headers, body } = await read(new RequestContext(url, HttpMethod.GET))
  const text = await body.text()
  const found = parsed(objectSchema, text)?.metadata
  const ageMs = Date.parse(headers['date'] ?? '') - Date.parse(found?.creationTimestamp ?? '')
  const has = (field: 'labels' | 'annotations'): boolean =>
    Object.entries(sent[field]).every(([key, value]) => found?.[field][key] === value)
  const isOurs = ageMs <= sinceFirstTryMs() + ROUNDING_MS && has('labels') && has('annotations')
  if (Number.isNaN(ageMs)) return undefined
  return isOurs ? answerWith(text) : 'not ours'
}

function answerWith(text: string): ResponseContext {
  const body = {
    text: () => Promise.resolve(text),
    binary: () => Promise.resolve(Buffer.from(text)),
    stream: () => null,
  }
  return new ResponseContext(200, { 'content-type': 'application/json' }, body)
}

function parsed<T>(schema: z.ZodType<T>, json: unknown): T | undefined {
  try {
    return typeof json === 'string' ? schema.parse(JSON.parse(json)) : undefined
  } catch {
    return undefined
  }
}
