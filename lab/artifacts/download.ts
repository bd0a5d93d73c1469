import { createHash } from 'node:crypto'
import { createWriteStream } from 'node:fs'
import http, { type IncomingMessage } from 'node:http'
import https from 'node:https'
import { pipeline } from 'node:stream/promises'
import { getCACertificates } from 'node:tls'

import { messageOf } from '../std/error-facts.ts'
import { LabRefusal } from '../std/lab-error.ts'

const MAX_REDIRECTS = 10
const SILENCE_MS = 5 * 60_000

/**
 * The body at a URL, through the environment's proxy. It avoids `fetch`, which crashes Node 24 when
 * the server closes the connection while the reader is behind.
 * @throws LabRefusal if the server can't be reached or doesn't send it
 */
export async function download(source: string): Promise<IncomingMessage> {
  let url = URL.parse(source)
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
    if (url === null) throw new LabRefusal(`${source} leads to no valid URL`)
    const response = await get(url).catch((error: unknown) => {
      throw new LabRefusal(`${source} can't be reached: ${messageOf(error)}`)
    })
    if (response.statusCode === 200) return response
    response.destroy()
    if (response.headers.location === undefined) {
      throw new LabRefusal(`${source} answers with status ${response.statusCode}`)
    }
    url = URL.parse(response.headers.location, url.href)
  }
  throw new LabRefusal(`${source} redirects more than ${MAX_REDIRECTS} times`)
}

export interface DownloadProgress {
  readonly bytes: number
  /** Absent if the server doesn't name the size. */
  readonly totalBytes: number | undefined
  readonly elapsedMs: number
}

/**
 * Writes the body at a URL into a file. The caller removes the file, also after an error.
 * @param sha256 the digest that the body must have, in hex
 * @throws LabRefusal if the body doesn't arrive in full, or has another digest
 */
export async function downloadChecked(
  source: string,
  sha256: string,
  file: string,
  onProgress?: (progress: DownloadProgress) => void,
): Promise<void> {
  const response = await download(source)
  const totalBytes = Number(response.headers['content-length']) || undefined
  const beganAtMs = performance.now()
  const hash = createHash('sha256')
  let bytes = 0
  async function* measure(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      hash.update(chunk)
      bytes += chunk.length
      onProgress?.({ bytes, totalBytes, elapsedMs: performance.now() - beganAtMs })
      yield chunk
    }
  }
  await pipeline(response, measure, createWriteStream(file)).catch((cause: unknown) => {
    const why = `the download of ${source} broke off after ${bytes} bytes (${messageOf(cause)})`
    throw new LabRefusal(why, { cause })
  })
  const found = hash.digest('hex')
  if (found !== sha256) throw new LabRefusal(`${source} has the SHA-256 ${found}, not ${sha256}`)
}

function get(url: URL): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const client = url.protocol === 'https:' ? https : http
    const agent = new client.Agent({ proxyEnv: process.env })
    const ca = [...getCACertificates('system'), ...getCACertificates('default')]
    const options = { agent, ca, timeout: SILENCE_MS }
    const request = client.get(url, options, resolve).on('error', reject)
    request.on('timeout', () => request.destroy(new Error('the server is silent')))
  })
}
