import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { Cache } from '../artifacts/cache.ts'
import type { BuildContext } from '../artifacts/recipe.ts'
import { readReleaseArchive } from '../artifacts/release-archive.ts'
import { exportArtifacts, type Keys } from '../artifacts/share.ts'
import { describeDownload, tryReleaseArchive } from './import-step.ts'

const KEY = '0123456789abcdef'
const KEYS: Keys = new Map([['ami', KEY]])
let root: string
let cache: Cache
let content: Buffer
let address: string

const server = createServer(({ url }, response) => {
  if (url === '/archive') response.end(content)
  else if (url === '/moved') response.writeHead(302, { location: '/archive' }).end()
  else if (url === '/cut') {
    response.writeHead(200, { 'content-length': content.length })
    response.write(content.subarray(0, 1000), () => response.destroy())
  } else response.writeHead(404).end()
})

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'zonefall-release-'))
  cache = new Cache(join(root, 'user'))
  const owner = new Cache(join(root, 'owner'))
  const build = ({ outDir }: BuildContext): Promise<void> =>
    writeFile(join(outDir, 'file'), randomBytes(100_000))
  const about = { purpose: 'test', dependsOn: [], sources: [], parameters: {}, tools: {} }
  await owner.ensure({ ...about, name: 'ami', build }, KEY, String, () => {})
  await exportArtifacts(owner, KEYS, join(root, 'archive'))
  content = await readFile(join(root, 'archive'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const bound = server.address()
  if (bound === null || typeof bound === 'string') throw new Error('the server has no port')
  address = `http://127.0.0.1:${bound.port}`
})

afterEach(async () => {
  await once(server.close(), 'close')
  await rm(root, { recursive: true })
})

/** Tries the archive at a path of the server, and returns the last line for the user. */
async function take(path: string, sha256 = hash('sha256', content), keys = KEYS): Promise<string> {
  let last = ''
  await tryReleaseArchive(cache, keys, { url: address + path, sha256 }, (event) => {
    if ('step' in event) last = `${event.state}: ${event.text}`
  })
  expect(await readdir(join(cache.root, 'tmp'))).toEqual([])
  return last
}

it.each(['/archive', '/moved'])('takes the archive of a release from %s', async (path) => {
  expect(await take(path)).toBe('end: download the lab')
  await expect(cache.verify('ami', KEY)).resolves.toBeUndefined()
})

it.each<[string, () => Promise<string>, RegExp]>([
  ['another digest', () => take('/archive', '0'.repeat(64)), /has the SHA-256 \w{64}, not 0{64}/],
  ['a cut connection', () => take('/cut'), /broke off after \d+ bytes/],
  ['a missing file', () => take('/gone'), /answers with status 404/],
  [
    'other sources',
    () => take('/archive', undefined, new Map([['ami', 'fedcba9876543210']])),
    /has the artifacts of another version/,
  ],
])('takes nothing, and says why the lab is built: %s', async (_, attempt, reason) => {
  const said = await attempt()
  expect(said).toContain('The lab will be built instead, because ')
  expect(said).toMatch(reason)
  expect((await readdir(cache.root)).sort()).toEqual(['locks', 'tmp'])
})

it('reads the archive from package.json, and refuses half an entry', async () => {
  const file = join(root, 'package.json')
  const read = async (labArchive: unknown): Promise<unknown> => {
    await writeFile(file, JSON.stringify({ name: 'zonefall', labArchive }))
    return readReleaseArchive(KEY, file)
  }
  const [url, sha256] = [`${address}/archive`, 'a'.repeat(64)]
  expect(await read({ url, sha256: sha256.toUpperCase() })).toEqual({ url, sha256 })
  expect(await read({ url, sha256, key: KEY })).toEqual({ url, sha256, key: KEY })
  expect(await read({ url, sha256, key: 'fedcba9876543210' })).toBeUndefined()
  const ofOther = { url: `${url}-arm64`, sha256, key: 'fedcba9876543210' }
  expect(await read([ofOther, { url, sha256, key: KEY }])).toEqual({ url, sha256, key: KEY })
  expect(await read([ofOther])).toBeUndefined()
  expect(await read({ url: '', sha256: '' })).toBeUndefined()
  expect(await read(undefined)).toBeUndefined()
  for (const wrong of [{ url, sha256: '' }, { url: '', sha256 }, { url: 'lab.tar', sha256 }, url]) {
    await expect(read(wrong)).rejects.toThrow(/^labArchive in .* is not valid/)
  }
  expect(() => readReleaseArchive(KEY)).not.toThrow()
})

it.each([
  [200e6, 700e6, '200 of 700 MB, about 25 s left'],
  [20e6, 700e6, '20 of 700 MB, about 6 min left'],
  [700e6, 700e6, 'checking and unpacking 700 MB'],
  [200e6, undefined, '200 MB'],
])('describes a download of %d of %s bytes', (bytes, totalBytes, text) => {
  expect(describeDownload({ bytes, totalBytes, elapsedMs: 10_000 })).toBe(text)
})
