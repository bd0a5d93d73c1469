import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { createServer, type RequestListener, type Server } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { pulledImageName } from '../../lib/base/std/image-name.ts'
import { ensureHostPackages } from '../artifacts/host-packages.ts'
import { run } from '../std/run.ts'
import { loadImage, LOADING_PACKAGES } from './load-image.ts'
import { labCommand } from '../testing/lab-under-test.ts'
import { pullOnDemand } from './pull-on-demand.ts'
import { createRegistry } from './registry.ts'
import { makeImage } from './testing/make-image.ts'
import { serveIndex } from './testing/serve-index.ts'

const NAME = 'example.com/team/database:1.4'
const LOGIN = Buffer.from('zoe:secret').toString('base64')

let folder = ''
let layout = ''
/** The address of a registry that requires a login. */
let theirs = ''
/** The address of the lab's registry, which has only loaded images. */
let ours = ''
const servers: Server[] = []

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1')
  servers.push(server)
  await new Promise((resolve) => server.once('listening', resolve))
  const address = server.address()
  if (address === null || typeof address === 'string') throw new Error('no port')
  return `127.0.0.1:${address.port}`
}

beforeAll(async () => {
  await ensureHostPackages({ packages: LOADING_PACKAGES })
  folder = await mkdtemp(join(tmpdir(), 'zonefall-load-'))
  layout = join(folder, 'layout')
  await makeImage(layout, NAME, import.meta.filename)
  const { listener } = createRegistry({ images: [layout] })
  theirs = await serve((request, response) => {
    if (request.headers.authorization === `Basic ${LOGIN}`) return listener(request, response)
    response.writeHead(401, { 'WWW-Authenticate': 'Basic realm="test"' }).end()
  })
  ours = await serve(createRegistry({ images: [], loaded: join(folder, 'loaded') }).listener)
})
afterEach(() => void vi.unstubAllEnvs())
afterAll(async () => {
  for (const server of servers) server.close()
  await rm(folder, { recursive: true })
})

/** What a machine of the lab gets when it pulls an image: by its digest if the name has one. */
async function manifestOf(name: string): Promise<Response> {
  const [, host = '', path = '', reference = ''] =
    /^([^/]+)\/([^:@]+)(?::[^@]+@|[:@])(.+)$/.exec(name) ?? []
  return fetch(`http://${ours}/v2/${path}/manifests/${reference}?ns=${host}`)
}
const pull = async (name: string) => (await manifestOf(pulledImageName(name))).status

it('pulls from a registry with the credentials that this machine has', async () => {
  const name = `${theirs}/team/database:1.4`
  const load = () => loadImage(name, join(folder, 'loaded'))
  await expect(load()).rejects.toThrow(/skopeo copy .*unauthorized|authentication required/s)
  expect(await pull(name)).toBe(404)
  const file = join(folder, 'auth.json')
  await writeFile(file, JSON.stringify({ auths: { [theirs]: { auth: LOGIN } } }))
  vi.stubEnv('REGISTRY_AUTH_FILE', file)
  expect(await load()).toEqual([name])
  expect(await pull(name)).toBe(200)
})

it('pulls under sudo with the login of the user who called it', async () => {
  const name = `${theirs}/team/database:1.4`
  const load = () => loadImage(name, join(folder, 'under-sudo'))
  const logIn = async (user: string, auth: string) => {
    await mkdir(join(folder, user, '.docker'), { recursive: true })
    await writeFile(
      join(folder, user, '.docker/config.json'),
      JSON.stringify({ auths: { [theirs]: { auth } } }),
    )
  }
  // It stands in for the machine's list of users, which a test must not change.
  await writeFile(
    join(folder, 'getent'),
    `#!/bin/sh\necho "$2:x:1000:1000::${folder}/$2:/bin/sh"`,
    { mode: 0o755 },
  )
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`)
  vi.stubEnv('HOME', join(folder, 'root'))
  vi.stubEnv('SUDO_USER', 'zoe')
  await expect(load()).rejects.toThrow(/unauthorized|authentication required/)
  await logIn('zoe', LOGIN)
  expect(await load()).toEqual([name])
  // Root's own login comes first.
  await logIn('zoe', btoa('zoe:expired'))
  await logIn('root', LOGIN)
  expect(await load()).toEqual([name])
})

it('refuses a failed load without a stack trace, and says how to log in', async () => {
  vi.stubEnv('XDG_CACHE_HOME', join(folder, 'cache'))
  const { code, stderr } = await labCommand('load', 'load', `${theirs}/team/database:1.4`)
  expect([code, stderr]).toEqual([3, expect.stringContaining(`sudo skopeo login ${theirs}\n`)])
  expect(stderr).not.toMatch(/^\s+at /m)
})

it('serves docker.io/NAME as containerd asks for it, in place of an older copy', async () => {
  const [archive, loaded] = [join(folder, 'short.tar'), join(folder, 'loaded')]
  const old = encodeURIComponent('docker.io/short:1')
  await mkdir(loaded, { recursive: true })
  await makeImage(join(loaded, old), 'docker.io/short:1', import.meta.filename)
  await run`skopeo copy --insecure-policy ${`oci:${layout}`} ${`oci-archive:${archive}`}`
  expect(await loadImage(archive, loaded, 'docker.io/short:1')).toEqual([
    'docker.io/library/short:1',
  ])
  expect((await fetch(`http://${ours}/v2/library/short/manifests/1?ns=docker.io`)).status).toBe(200)
  expect(await readdir(loaded)).not.toContain(old)
})

it('takes what `docker save` writes, by the names in it', async () => {
  const archive = join(folder, 'docker.tar')
  await run`skopeo copy --insecure-policy ${`oci:${layout}`} ${`docker-archive:${archive}:database:1.4`}`
  expect(await loadImage(archive, join(folder, 'loaded'))).toEqual([
    'docker.io/library/database:1.4',
  ])
  expect(await pull('database:1.4')).toBe(200)
})

it('takes an OCI archive, and asks for a name if that has none', async () => {
  const archive = join(folder, 'oci.tar')
  await run`skopeo copy --insecure-policy ${`oci:${layout}`} ${`oci-archive:${archive}`}`
  await expect(loadImage(archive, join(folder, 'loaded'))).rejects.toThrow('add --as NAME')
  expect(await loadImage(archive, join(folder, 'loaded'), 'mine')).toEqual([
    'docker.io/library/mine:latest',
  ])
  expect(await pull('mine')).toBe(200)
})

it('keeps the digest of an image for several platforms', async () => {
  using registry = await serveIndex(layout, NAME)
  const pinned = `${registry.name}@${registry.digest}`
  await loadImage(pinned, join(folder, 'loaded'))
  const index = await manifestOf(pinned)
  expect(index.headers.get('docker-content-digest')).toBe(registry.digest)
  expect(index.headers.get('content-type')).toContain('manifest.list')
  const { manifests } = z
    .object({ manifests: z.array(z.object({ digest: z.string() })) })
    .parse(await index.json())
  const repository = registry.name.replace(/:[^:]+$/, '')
  const platforms = manifests.map(({ digest }) => manifestOf(`${repository}@${digest}`))
  // That of this machine, and none for the others.
  expect((await Promise.all(platforms)).map(({ status }) => status)).toEqual([200, 404])
})

/** A registry that pulls on demand. Returns how containerd asks it for an image. */
async function pulling(name: string): Promise<(host: string, path: string) => Promise<Response>> {
  const loaded = join(folder, name)
  const pull = pullOnDemand({ loaded, real: join(folder, 'real') }, `/proc/${process.pid}/ns/net`)
  const address = await serve(createRegistry({ images: [], loaded, pull }).listener)
  return (host, path) => fetch(`http://${address}/v2/${path}?ns=${host}`, { method: 'HEAD' })
}

it('pulls an image once when three nodes ask for it', async () => {
  const { listener } = createRegistry({ images: [layout] })
  let lookups = 0
  const host = await serve((request, response) => {
    if (request.url?.endsWith('/manifests/1.4')) lookups++
    listener(request, response)
  })
  const ask = await pulling('on-demand')
  const node = async () => (await ask(host, 'team/database/manifests/1.4')).status
  expect(await Promise.all([node(), node(), node()])).toEqual([200, 200, 200])
  expect([await node(), lookups]).toEqual([200, 1])
})

it('says in the status line why it could not pull, and tries again for the next request', async () => {
  const ask = await pulling('refused')
  const { status, statusText } = await ask(theirs, 'team/database/manifests/1.4')
  expect(status).toBe(424)
  expect(statusText).toContain(`sudo skopeo login ${theirs}`)
  expect(statusText).toMatch(/unauthorized|authentication required/)
  const file = join(folder, 'later.json')
  await writeFile(file, JSON.stringify({ auths: { [theirs]: { auth: LOGIN } } }))
  vi.stubEnv('REGISTRY_AUTH_FILE', file)
  expect((await ask(theirs, 'team/database/manifests/1.4')).status).toBe(200)
})

it('refuses an archive for a name with the digest of another image', async () => {
  const archive = join(folder, 'other.tar')
  await run`skopeo copy --insecure-policy ${`oci:${layout}`} ${`oci-archive:${archive}`}`
  const name = `mine@sha256:${'0'.repeat(64)}`
  await expect(loadImage(archive, join(folder, 'loaded'), name)).rejects.toThrow(
    /has the digest sha256:.* so its name can't be docker.io\/library\/mine@sha256:0/,
  )
})
