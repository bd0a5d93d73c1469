import http, { type IncomingMessage } from 'node:http'
import https from 'node:https'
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
