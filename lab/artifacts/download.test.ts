import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'

import { download } from './download.ts'

it("follows redirects, but not forever, and uses the environment's proxy", async () => {
  await using server = createServer(({ url = '' }, response) => {
    const location = { '/moved': '/file', '/loop': '/loop' }[url]
    if (location) response.writeHead(302, { location })
    response.end(url)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const base = `http://127.0.0.1:${z.object({ port: z.number() }).parse(server.address()).port}`
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('no_proxy', '*')
  expect(await text(await download(`${base}/moved`))).toBe('/file')
  await expect(download(`${base}/loop`)).rejects.toThrow('redirects more than 10 times')
  vi.stubEnv('no_proxy', 'other.example').stubEnv('http_proxy', base)
  // A proxy gets the whole URL.
  expect(await text(await download(`${base}/file`))).toBe(`${base}/file`)
})
