import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import {
  link,
  mkdtemp,
  readdir,
  readFile,
  rm,
  stat,
  truncate,
  utimes,
  writeFile,
} from 'node:fs/promises'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

import { afterEach, beforeEach, expect, it } from 'vitest'

import { Cache } from './cache.ts'
import type { ArtifactProgress } from './cache.ts'
import { areBuilt, ensureArtifacts, labKeys } from './ensure-artifacts.ts'
import { BUILT_ON_DEMAND } from './recipe-names.ts'
import type { BuildContext, RecipeName } from './recipe.ts'
import { looksWhole } from './seal.ts'
import { exportArtifacts, importArtifacts, versionOf } from './share.ts'

const KEYS = new Map<RecipeName, string>([
  ['binaries', '0123456789abcdef'],
  ['ami', '0123456789abcdef'],
  ['mysql-image', '0123456789abcdef'],
])
const OTHER_KEYS = new Map(KEYS).set('ami', 'fedcba9876543210')
let root: string
let from: Cache
let to: Cache
let archive: string

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'zonefall-share-'))
  from = new Cache(join(root, 'from'))
  to = new Cache(join(root, 'to'))
  archive = join(root, 'archive')
  const binaries = await build(from, 'binaries', async ({ outDir }) => {
    await writeFile(join(outDir, 'file'), 'hello')
    // A time between two milliseconds, so that a rounded time would differ.
    await utimes(join(outDir, 'file'), 1_700_000_000.1234, 1_700_000_000.1234)
  })
  await build(from, 'ami', ({ outDir }) => link(join(binaries, 'file'), join(outDir, 'linked')))
})
afterEach(() => rm(root, { recursive: true, force: true }))

function build(
  cache: Cache,
  name: RecipeName,
  make: (context: BuildContext) => Promise<void>,
  key = KEYS.get(name)!,
): Promise<string> {
  const about = { name, purpose: 'test', dependsOn: [], sources: [], parameters: {}, tools: {} }
  return cache.ensure(
    { ...about, build: make },
    key,
    () => '',
    () => {},
  )
}

const pathIn = (cache: Cache, name: RecipeName, file = ''): string =>
  join(cache.pathOf(name, KEYS.get(name)!), file)

/** Node has no call for extended attributes. */
const python = (script: string, path: string): string =>
  execFileSync('python3', ['-c', `import os, sys; ${script}`, path], { encoding: 'utf8' }).trim()

/** Checks that the cache contains only locks, which stay. */
async function expectNothingIn(cache: Cache): Promise<void> {
  expect((await readdir(cache.root)).sort()).toEqual(['locks', 'tmp'])
  expect(await readdir(join(cache.root, 'tmp'))).toEqual([])
}

it('brings what is built to another cache, with times and hard links', async () => {
  expect(await exportArtifacts(from, KEYS, archive)).toEqual(['binaries', 'ami'])
  expect(await importArtifacts(to, KEYS, archive)).toEqual(['binaries', 'ami'])
  for (const name of ['binaries', 'ami'] as const) {
    expect(await looksWhole(pathIn(to, name))).toBe(true)
    await expect(to.verify(name, KEYS.get(name)!)).resolves.toBeUndefined()
  }
  const [file, linked, before] = await Promise.all(
    [pathIn(to, 'binaries', 'file'), pathIn(to, 'ami', 'linked'), pathIn(from, 'ami', 'linked')]
      // `bigint` gives times in nanoseconds.
      .map((path) => stat(path, { bigint: true })),
  )
  expect(linked!.ino).toBe(file!.ino)
  expect(file!.mtimeNs).toBe(before!.mtimeNs)
  expect(await readdir(join(to.root, 'tmp'))).toEqual([])
})

it.runIf(process.getuid?.() === 0)('keeps owners, attributes and whiteouts', async () => {
  await build(from, 'mysql-image', async ({ outDir }) => {
    const make = `mknod whiteout c 0 0; touch owned; chown 1234:4321 owned`
    execFileSync('sh', ['-ec', make], { cwd: outDir })
    python(`os.setxattr(sys.argv[1], 'trusted.overlay.opaque', b'y')`, join(outDir, 'owned'))
  })
  await exportArtifacts(from, KEYS, archive)
  await importArtifacts(to, KEYS, archive)
  const whiteout = await stat(pathIn(to, 'mysql-image', 'whiteout'))
  expect([whiteout.isCharacterDevice(), whiteout.rdev]).toEqual([true, 0])
  const owned = pathIn(to, 'mysql-image', 'owned')
  expect(await stat(owned)).toMatchObject({ uid: 1234, gid: 4321 })
  expect(python(`print(os.getxattr(sys.argv[1], 'trusted.overlay.opaque'))`, owned)).toBe("b'y'")
})

it('leaves alone what is there already', async () => {
  await exportArtifacts(from, KEYS, archive)
  await build(to, 'ami', ({ outDir }) => writeFile(join(outDir, 'own'), ''))
  expect(await importArtifacts(to, KEYS, archive)).toEqual(['binaries'])
  expect(await readdir(pathIn(to, 'ami'))).toEqual(['own'])
  expect(await importArtifacts(to, KEYS, archive)).toEqual([])
})

it('comes from a URL, too', async () => {
  await exportArtifacts(from, KEYS, archive)
  const content = await readFile(archive)
  const server = createServer(({ url }, response) => {
    response.writeHead(url === '/archive' ? 200 : 404).end(content)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const bound = server.address()
  if (bound === null || typeof bound === 'string') throw new Error('the server has no port')
  const address = `http://127.0.0.1:${bound.port}`
  try {
    await expect(importArtifacts(to, KEYS, `${address}/other`)).rejects.toThrow(/status 404/)
    expect(await importArtifacts(to, KEYS, `${address}/archive`)).toEqual(['binaries', 'ami'])
  } finally {
    server.close()
  }
  await expect(importArtifacts(to, KEYS, `${address}/archive`)).rejects.toThrow(/can't be reached/)
})

it('refuses an artifact that differs from its digests, and takes none', async () => {
  const file = pathIn(from, 'ami', 'linked')
  const { atime, mtimeMs } = await stat(file)
  await writeFile(file, 'HELLO')
  await utimes(file, atime, mtimeMs / 1000)
  await exportArtifacts(from, KEYS, archive)
  await expect(importArtifacts(to, KEYS, archive)).rejects.toThrow(
    /^binaries in .* differs from what was built \(changed: file\)/,
  )
  await expectNothingIn(to)
})

it('refuses the artifacts of another version', async () => {
  expect(versionOf(OTHER_KEYS)).not.toBe(versionOf(KEYS))
  await exportArtifacts(from, KEYS, archive)
  await expect(importArtifacts(to, OTHER_KEYS, archive)).rejects.toThrow(/another version/)
  await expectNothingIn(to)
})

it('refuses what is no archive, or half of one', async () => {
  await expect(importArtifacts(to, KEYS, archive)).rejects.toThrow(`there is no file ${archive}`)
  await expect(importArtifacts(to, KEYS, root)).rejects.toThrow(/is not an archive/)
  await writeFile(archive, 'hello')
  await expect(importArtifacts(to, KEYS, archive)).rejects.toThrow(/is not an archive/)
  await exportArtifacts(from, KEYS, archive)
  await truncate(archive, Math.floor((await stat(archive)).size / 2))
  await expect(importArtifacts(to, KEYS, archive)).rejects.toThrow(/archive (can't|is not)/)
  await expectNothingIn(to)
})

it('has nothing to export when nothing is built, and leaves no file', async () => {
  await expect(exportArtifacts(to, KEYS, archive)).rejects.toThrow(/nothing is built yet/)
  expect(existsSync(archive)).toBe(false)
})

it('takes no builds of what was only an input', async () => {
  const needed = [...labKeys()].filter(([name]) => !BUILT_ON_DEMAND.includes(name))
  for (const [name, key] of needed) {
    expect(await areBuilt({ cache: to })).toBe(false)
    await build(to, name, ({ outDir }) => writeFile(join(outDir, 'file'), ''), key)
  }
  expect(await areBuilt({ cache: to })).toBe(true)
  expect(await areBuilt({ cache: to, onDemand: ['mysql-image'] })).toBe(false)
  const told: string[] = []
  const onProgress = ({ artifact, state }: ArtifactProgress): void =>
    void told.push(`${artifact} ${state}`)
  await ensureArtifacts({ cache: to, onProgress })
  expect(told.sort()).toEqual(needed.map(([name]) => `${name} present`).sort())
})
