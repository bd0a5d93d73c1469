import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { AMD64, ARCHITECTURES, ARM64 } from '../../lib/base/model/architectures.ts'
import { RECIPE_NAMES } from './recipe-names.ts'

const MYSQL = 'docker.io/library/mysql:8.4'
let folder = ''

// No test may get as far as a registry.
vi.mock('../registry/load-image.ts', () => ({
  LOADING_PACKAGES: {},
  copyFromRegistry: (name: string) => Promise.reject(new Error(`${name} was asked for`)),
}))

/** The lab's modules, as a machine of this architecture loads them. */
async function on({ name }: typeof AMD64) {
  vi.resetModules()
  vi.stubEnv('ZONEFALL_BUILD_FOR', name)
  return {
    ...(await import('./ensure-artifacts.ts')),
    ...(await import('./cache.ts')),
    ...(await import('./share.ts')),
    ...(await import('./image-names.ts')),
    ...(await import('../registry/real-images.ts')),
    ...(await import('../registry/loaded-images.ts')),
    ...(await import('../registry/testing/make-image.ts')),
  }
}

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'zonefall-architecture-'))
  vi.stubEnv('XDG_CACHE_HOME', folder)
  vi.stubEnv('ZONEFALL_LAB_IMAGES', 'auto')
})
afterEach(async () => {
  vi.unstubAllEnvs()
  await rm(folder, { recursive: true })
})

it('gives each architecture its own keys, which the other can work out', async () => {
  const [x86, arm] = [await on(AMD64), await on(ARM64)]
  const ofArm = arm.allKeys()
  expect([...x86.allKeys()].filter(([name, key]) => ofArm.get(name) === key)).toEqual([])
  expect(x86.packedKeys()).toBe(arm.packedKeys())
  expect(x86.labKeys(ARM64)).toEqual(arm.labKeys())
})

it('builds all that an archive holds, and nothing that needs what is lacking', async () => {
  for (const architecture of ARCHITECTURES) {
    expect(RECIPE_NAMES).toEqual(expect.arrayContaining([...architecture.lacks]))
    const { labKeys, missingRecipes } = await on(architecture)
    const names = (await missingRecipes({ only: [...labKeys().keys()] })).map(({ name }) => name)
    expect(names).toEqual(expect.arrayContaining(['ami', 'kubernetes-1.36', 'etcd-image']))
  }
})

it('refuses what it lacks before it builds anything, and says what works', async () => {
  const { missingRecipes } = await on(ARM64)
  await expect(missingRecipes({ kubernetes: '1.34' })).rejects.toMatchObject({
    message: "on arm64, the lab can't build this part: Kubernetes v1.34.3",
    hint: expect.stringContaining('--kubernetes 1.36'),
  })
  await expect(missingRecipes({ onDemand: ['mysql-image'] })).rejects.toMatchObject({
    hint: expect.stringContaining('the real image'),
  })
})

it("refuses the other architecture's archive", async () => {
  const x86 = await on(AMD64)
  const [cache, archive] = [new x86.Cache(), join(folder, 'archive')]
  const about = { purpose: '', dependsOn: [], sources: [], parameters: {}, tools: {} }
  const recipe = { ...about, name: 'ami' as const, build: () => Promise.resolve() }
  await cache.ensure(recipe, x86.labKeys().get('ami')!, String, () => {})
  await x86.exportArtifacts(cache, x86.labKeys(), archive)
  const arm = await on(ARM64)
  await expect(arm.importArtifacts(new arm.Cache(), arm.labKeys(), archive)).rejects.toThrow(
    `${archive} is for x86-64, and this machine is arm64`,
  )
})

it("falls back only on a build that it has, and takes no other architecture's image", async () => {
  const pull = async (lab: Awaited<ReturnType<typeof on>>) => lab.pullRealImages([MYSQL], () => {})
  const [x86, arm] = [await on(AMD64), await on(ARM64)]
  expect(['mysql:8.4', 'cassandra:5.0', 'nginx'].filter(arm.hasNoBuildHere)).toEqual(['mysql:8.4'])
  expect(await pull(x86)).toEqual([])
  await expect(pull(arm)).rejects.toMatchObject({
    hint: expect.stringContaining('no build of it for arm64'),
  })
  const layout = x86.layoutFor(MYSQL, x86.pulledImages())
  await mkdir(x86.pulledImages(), { recursive: true })
  await x86.makeImage(layout, MYSQL, import.meta.filename)
  await expect(pull(arm)).rejects.toThrow('exists only for amd64')
  await rm(layout, { recursive: true })
  await arm.makeImage(layout, MYSQL, import.meta.filename)
  expect(await pull(arm)).toEqual([MYSQL])
})
