import { createReadStream, existsSync } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'

import { z } from 'zod'

import { loadedLayouts } from './loaded-images.ts'
import { parseImage } from '../../lib/base/std/image-name.ts'
import { demandFor } from '../artifacts/image-names.ts'
import { blobPath, readLayout } from '../artifacts/oci-layout.ts'
import { messageOf } from '../std/error-facts.ts'

/** Gets an image into the registry's folder, or throws an error that says why it can't. */
export type Pull = (name: string) => Promise<void>

const IMAGE_NAME = /^[a-z\d][\w.:-]*(?:\/\w[\w.-]*)+(?::\w[\w.-]*|@sha256:[\da-f]{64})$/i

const indexShape = z.object({
  manifests: z
    .array(
      z.object({
        mediaType: z.string(),
        digest: z.string().regex(/^sha256:[0-9a-f]{64}$/),
        size: z.number(),
      }),
    )
    .default([]),
})

interface OfferedManifest {
  readonly mediaType: string
  readonly digest: string
  readonly path: string
}

/**
 * The images that the registry offers: manifests by `<host>/<repository>` and tag or digest, blobs
 * by digest.
 */
interface Offer {
  readonly names: readonly string[]
  readonly manifests: ReadonlyMap<string, OfferedManifest>
  readonly layouts: readonly string[]
  /** The version of the layouts; see `versionOf`. */
  readonly version: string
}

/**
 * A read-only registry of the OCI distribution API over image layouts. containerd sends the host of
 * the image's name in the parameter `ns`. Without `ns`, the registry answers with a repository of
 * that path from any host.
 * @see https://github.com/opencontainers/distribution-spec/blob/main/spec.md
 */
export function createRegistry(options: {
  /** Folders of OCI image layouts. They may not exist yet. */
  readonly images: readonly string[]
  /** Folder with the layouts of images that users have loaded. */
  readonly loaded?: string
  /** Folder with the real images that this lab serves in place of its own builds. */
  readonly real?: string
  /** Gets an image into one of them when a node asks for one that the lab doesn't have. */
  readonly pull?: Pull
}): { listener: RequestListener } {
  let offer: Promise<Offer> | undefined
  const upToDate = async (): Promise<Offer> => {
    const { real, loaded } = options
    // The user's images come last, so that they replace those of the lab.
    const layouts = [
      ...options.images,
      ...[real, loaded].flatMap((one) => (one ? loadedLayouts(one) : [])),
    ]
    const version = await versionOf(layouts)
    if ((await offer)?.version !== version) offer = readOffer(layouts, version)
    return offer ?? readOffer(layouts, version)
  }
  return {
    listener: (request, response) => {
      answer(request, response, upToDate, options.pull).catch((error: unknown) => {
        if (response.headersSent) response.destroy()
        else fail(response, 500, 'UNKNOWN', String(error))
      })
    },
  }
}

/** A text that changes if a layout is added, removed or replaced. */
async function versionOf(layouts: readonly string[]): Promise<string> {
  const times = layouts.map(async (layout) => {
    const found = await stat(join(layout, 'index.json')).catch(() => undefined)
    return `${layout} ${found?.ino} ${found?.mtimeMs}`
  })
  return (await Promise.all(times)).join('\n')
}

async function readOffer(layouts: readonly string[], version: string): Promise<Offer> {
  const names = new Set<string>()
  const manifests = new Map<string, OfferedManifest>()
  const present = layouts.filter((layout) => existsSync(join(layout, 'index.json')))
  for (const layout of present) {
    for (const { name, manifest } of await readLayout(layout)) {
      names.add(name)
      const { repository, tag = 'latest', digest } = parseImage(name)
      const entry = { ...manifest, path: blobPath(layout, manifest) }
      manifests.set(`${repository}@${digest ?? tag}`, entry)
      for (const one of [entry, ...(await platformsOf(entry, layout))]) {
        manifests.set(`${repository}@${one.digest}`, one)
      }
    }
  }
  return { names: [...names].toSorted(), manifests, layouts: present, version }
}

/** The manifests that an index lists and the layout has; none if the manifest is no index. */
async function platformsOf({ path }: OfferedManifest, layout: string): Promise<OfferedManifest[]> {
  const { manifests } = indexShape.parse(JSON.parse(await readFile(path, 'utf8')))
  return manifests
    .map((manifest) => ({ ...manifest, path: blobPath(layout, manifest) }))
    .filter((manifest) => existsSync(manifest.path))
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  offered: () => Promise<Offer>,
  pull: Pull | undefined,
): Promise<void> {
  response.setHeader('Docker-Distribution-Api-Version', 'registry/2.0')
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    fail(response, 405, 'UNSUPPORTED', 'This registry is read-only.')
    return
  }
  const url = new URL(request.url ?? '/', 'http://registry')
  if (url.pathname === '/v2/' || url.pathname === '/v2') {
    response.setHeader('Content-Type', 'application/json')
    response.end('{}')
    return
  }
  const wanted = /^\/v2\/(.+)\/(manifests|blobs)\/([^/]+)$/.exec(url.pathname)
  if (wanted === null) {
    fail(response, 404, 'UNSUPPORTED', `There is nothing at ${url.pathname}.`)
    return
  }
  const [, repository = '', kind, reference = ''] = wanted
  const offer = await offered()
  if (kind === 'blobs') {
    await sendBlob(request, response, offer, reference)
    return
  }
  const host = url.searchParams.get('ns') ?? undefined
  const separator = reference.includes(':') ? '@' : ':'
  const name = `${host === undefined ? '' : `${host}/`}${repository}${separator}${reference}`
  let manifest = findManifest(offer, host, repository, reference)
  if (manifest === undefined && host !== undefined && pull && IMAGE_NAME.test(name)) {
    try {
      await pull(name)
    } catch (error) {
      const advice = howToHave(name)
      const build = advice === undefined ? '' : `It has its own build: ${advice}. `
      failPull(response, `The lab has not pulled ${name}. ${build}${messageOf(error)}`)
      return
    }
    manifest = findManifest(await offered(), host, repository, reference)
  }
  if (manifest === undefined) {
    fail(
      response,
      404,
      'MANIFEST_UNKNOWN',
      `The lab has no image ${name}; ${howToHave(name) ?? `it has ${offer.names.join(', ')}`}.`,
    )
    return
  }
  const body = await readFile(manifest.path)
  response.setHeader('Content-Type', manifest.mediaType)
  response.setHeader('Content-Length', body.length)
  response.setHeader('Docker-Content-Digest', manifest.digest)
  response.end(request.method === 'HEAD' ? undefined : body)
}

function findManifest(
  offer: Offer,
  host: string | undefined,
  repository: string,
  reference: string,
): OfferedManifest | undefined {
  if (host !== undefined) return offer.manifests.get(`${host}/${repository}@${reference}`)
  for (const [key, manifest] of offer.manifests) {
    if (key.slice(key.indexOf('/') + 1) === `${repository}@${reference}`) return manifest
  }
  return undefined
}

/** How to get an image that is built on demand, if it was not built yet. */
function howToHave(name: string): string | undefined {
  const demand = demandFor(name)
  return demand && `npx zonefall lab up --images ${demand} builds it, also while the lab is up`
}

async function sendBlob(
  request: IncomingMessage,
  response: ServerResponse,
  offer: Offer,
  digest: string,
): Promise<void> {
  const path = await findBlob(offer, digest)
  if (path === undefined) {
    fail(response, 404, 'BLOB_UNKNOWN', `The lab has no blob ${digest}.`)
    return
  }
  const { size } = await stat(path)
  const range = rangeOf(request.headers.range, size)
  response.setHeader('Docker-Content-Digest', digest)
  response.setHeader('Content-Type', 'application/octet-stream')
  response.setHeader('Accept-Ranges', 'bytes')
  if (range === 'unsatisfiable') {
    response.setHeader('Content-Range', `bytes */${size}`)
    fail(response, 416, 'UNSUPPORTED', `The blob has ${size} bytes.`)
    return
  }
  const { start, end } = range ?? { start: 0, end: size - 1 }
  if (range !== undefined) {
    response.statusCode = 206
    response.setHeader('Content-Range', `bytes ${start}-${end}/${size}`)
  }
  response.setHeader('Content-Length', end - start + 1)
  if (request.method === 'HEAD') response.end()
  else await pipeline(createReadStream(path, { start, end, highWaterMark: 1 << 20 }), response)
}

async function findBlob(offer: Offer, digest: string): Promise<string | undefined> {
  if (!/^sha256:[0-9a-f]{64}$/.test(digest)) return undefined
  for (const layout of offer.layouts) {
    const path = join(layout, 'blobs', digest.replace(':', '/'))
    const found = await stat(path).catch(() => undefined)
    if (found?.isFile()) return path
  }
  return undefined
}

/**
 * Reads a request for a single range of bytes. Any other range is answered with the whole content,
 * as RFC 9110 allows.
 */
function rangeOf(
  header: string | undefined,
  size: number,
): { start: number; end: number } | 'unsatisfiable' | undefined {
  const asked = /^bytes=(\d*)-(\d*)$/.exec(header ?? '')
  if (asked === null || (asked[1] === '' && asked[2] === '')) return undefined
  const [, first = '', last = ''] = asked
  const start = first === '' ? Math.max(0, size - Number(last)) : Number(first)
  const end = first === '' || last === '' ? size - 1 : Math.min(Number(last), size - 1)
  return start >= size || start > end ? 'unsatisfiable' : { start, end }
}

/**
 * containerd asks with HEAD, so it gets no body, and it reports a 404 only as "not found". For other
 * codes, it puts the status line into the pod's events.
 */
function failPull(response: ServerResponse, message: string): void {
  response.statusMessage = message.replaceAll(/[^ -~]+/g, ' ').slice(0, 1000)
  fail(response, 424, 'MANIFEST_UNKNOWN', message)
}

function fail(response: ServerResponse, status: number, code: string, message: string): void {
  const body = JSON.stringify({ errors: [{ code, message }] })
  response.statusCode = status
  response.setHeader('Content-Type', 'application/json')
  response.setHeader('Content-Length', Buffer.byteLength(body))
  response.end(response.req.method === 'HEAD' ? undefined : body)
}
