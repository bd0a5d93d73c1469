import { once } from 'node:events'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { repositoryOf } from '../../cluster/manifests/testing/repository.ts'
import { makeSurvey } from './survey.ts'
import { exitCodeOf, leftOutOf, postgres, rowsOf } from './testing/results.ts'
import { needsTool } from '../../base/std/testing/needs-tool.ts'

vi.setConfig({ testTimeout: 120_000 })
afterEach(() => vi.unstubAllEnvs())

const BASE = {
  'base/db.yaml': postgres('orders'),
  'base/kustomization.yaml': { resources: ['db.yaml'] },
}
const oneInstance = {
  apiVersion: 'postgresql.cnpg.io/v1',
  kind: 'Cluster',
  metadata: { name: 'orders' },
  spec: { instances: 1 },
}
const OVERLAYS = {
  ...BASE,
  'prod/kustomization.yaml': { namespace: 'shop', resources: ['../base'] },
  'staging/kustomization.yaml': {
    namespace: 'shop',
    resources: ['../base'],
    components: ['../small'],
  },
  'small/kustomization.yaml': {
    apiVersion: 'kustomize.config.k8s.io/v1alpha1',
    kind: 'Component',
    patches: [{ path: 'patch.yaml' }],
  },
  'small/patch.yaml': oneInstance,
}

test.runIf(needsTool('kubectl'))(
  'each overlay is a source, and its base and components are none',
  async () => {
    const root = repositoryOf(OVERLAYS)
    const survey = await makeSurvey({ file: [root] })
    expect(rowsOf(survey, root)).toEqual([
      'shop/orders at-risk staging',
      'shop/orders no-risk-found prod',
    ])
    expect(survey.databases.map(({ origin }) => origin)).toEqual(
      Array(2).fill(join(root, 'base/db.yaml:1')),
    )
    expect(survey.leftOut).toEqual([])
  },
)

test("without kustomize, a patched database is can't tell, and no gate passes", async () => {
  const root = repositoryOf(OVERLAYS)
  vi.stubEnv('PATH', root)
  const survey = await makeSurvey({ file: [root] })
  expect(rowsOf(survey, root)).toEqual([
    'shop/orders cant-tell staging',
    'shop/orders no-risk-found prod',
  ])
  expect(survey.leftOut).toMatchObject([
    { reason: expect.stringContaining('neither kubectl nor kustomize') },
  ])
  expect(exitCodeOf(survey)).toBe(3)
})

test.runIf(needsTool('kubectl'))(
  'an overlay may name files anywhere in the repository, but none outside',
  async () => {
    const root = repositoryOf({
      ...BASE,
      'patch.yaml': oneInstance,
      '../db.yaml': postgres('outside'),
      'prod/kustomization.yaml': {
        resources: ['../base/db.yaml'],
        patches: [{ path: '../patch.yaml' }],
      },
      'out/kustomization.yaml': { namePrefix: 'x-', resources: ['../../db.yaml'] },
    })
    const survey = await makeSurvey({ file: [join(root, 'prod')] })
    expect(rowsOf(survey, root)).toEqual(['default/orders at-risk prod'])
    expect(survey.databases[0]?.run).toContain('--load-restrictor LoadRestrictionsNone')
    expect(exitCodeOf(survey)).toBe(1)
    await expect(makeSurvey({ file: [join(root, 'out')] })).rejects.toThrow(
      'outside the repository',
    )
  },
)

test.runIf(needsTool('kubectl'))(
  'nothing remote is fetched, and the local part is still surveyed',
  async () => {
    const asked: unknown[] = []
    const server = createServer((request, response) => {
      asked.push(request.url)
      response.end()
    }).listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    const address = server.address()
    const url = `http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}/x.yaml`
    const ofRemote = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'remote' },
      data: { a: 'b' },
    }
    const transformer = {
      apiVersion: 'builtin',
      kind: 'PatchTransformer',
      metadata: { name: 'x' },
      path: url,
    }
    const root = repositoryOf({
      ...BASE,
      'a/kustomization.yaml': {
        resources: ['../base', url],
        patchesStrategicMerge: ['patch.yaml'],
      },
      'a/patch.yaml': [ofRemote, oneInstance],
      'b/kustomization.yaml': {
        resources: ['../base'],
        patches: [{ path: url }],
        configMapGenerator: [{ name: 'x', files: [`key=${url}`] }],
        transformers: ['transformer.yaml'],
      },
      'b/transformer.yaml': transformer,
    })
    const survey = await makeSurvey({ file: [root] })
    expect(rowsOf(survey, root)).toEqual(['default/orders at-risk a', 'default/orders cant-tell b'])
    expect(leftOutOf(survey, root)).toEqual([
      'external a/kustomization.yaml',
      'external b/kustomization.yaml',
    ])
    expect(asked).toEqual([])
  },
)

test('kustomizations that include each other are invalid, and their database is not lost', async () => {
  const root = repositoryOf({
    'a/db.yaml': postgres('orders', 1),
    'a/kustomization.yaml': { resources: ['db.yaml', '../b'] },
    'b/kustomization.yaml': { resources: ['../a'] },
    'a/old.yaml': postgres('old', 1),
  })
  const survey = await makeSurvey({ file: [root] })
  expect(rowsOf(survey, root)).toEqual(['default/orders at-risk a'])
  expect(leftOutOf(survey, root)).toEqual(['invalid b/kustomization.yaml', 'unused a/old.yaml'])
})

const flux = (name: string, spec: object) => ({
  apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
  kind: 'Kustomization',
  metadata: { name },
  spec: { sourceRef: { kind: 'GitRepository', name: 'flux-system' }, ...spec },
})

test("Flux's Kustomizations give a folder its namespace and variables", async () => {
  const postBuild = (APP: string) => ({
    substitute: { APP },
    substituteFrom: [{ kind: 'ConfigMap', name: 'sizes' }],
  })
  const cluster = (name: string, COUNT: string) => [
    flux('flux-system', { path: `./clusters/${name}` }),
    flux('db', { path: './apps/db', targetNamespace: 'shop', postBuild: postBuild('orders') }),
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'sizes' }, data: { COUNT } },
  ]
  const root = repositoryOf({
    'apps/db/db.yaml': postgres('${APP}', '${COUNT:=3}'),
    'clusters/prod/all.yaml': cluster('prod', '3'),
    'clusters/test/all.yaml': cluster('test', '1'),
  })
  const survey = await makeSurvey({ file: [root] })
  expect(rowsOf(survey, root)).toEqual([
    'shop/orders at-risk apps/db via clusters/test/all.yaml',
    'shop/orders no-risk-found apps/db via clusters/prod/all.yaml',
  ])
  expect(survey.variables).toEqual([])
})

test.runIf(needsTool('kubectl'))('the patches of Flux and Argo CD are applied', async () => {
  const patches = [{ patch: JSON.stringify(oneInstance) }]
  const source = { repoURL: 'https://example.com/x.git', path: 'base', kustomize: { patches } }
  const root = repositoryOf({
    ...BASE,
    'flux.yaml': flux('db', { path: 'base', patches, targetNamespace: 'flux' }),
    'argo.yaml': {
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'Application',
      metadata: { name: 'db' },
      spec: { source, destination: { namespace: 'argo' } },
    },
  })
  expect(rowsOf(await makeSurvey({ file: [root] }), root)).toEqual([
    'argo/orders at-risk base via argo.yaml',
    'flux/orders at-risk base via flux.yaml',
  ])
})

test.runIf(needsTool('kubectl'))(
  'a component that nothing uses is surveyed without what it patches',
  async () => {
    const root = repositoryOf({
      'extra/db.yaml': postgres('billing'),
      'extra/kustomization.yaml': {
        apiVersion: 'kustomize.config.k8s.io/v1alpha1',
        kind: 'Component',
        resources: ['db.yaml'],
        patches: [{ patch: JSON.stringify(oneInstance) }],
      },
    })
    const survey = await makeSurvey({ file: [root] })
    expect(rowsOf(survey, root)).toEqual(['default/billing no-risk-found extra'])
    expect(survey.leftOut).toEqual([])
  },
)
