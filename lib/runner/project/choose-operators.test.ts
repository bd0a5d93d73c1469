import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { SMALL_POSTGRES, smallOperatorManifests } from '../../../test/benches/small-operator.ts'
import { objectsOfOperators } from '../../cluster/manifests/given-operators.ts'
import { chooseOperators } from './choose-operators.ts'
import { shippedManifests } from './manifests.ts'

const folder = mkdtempSync(join(tmpdir(), 'zonefall-operators-'))
afterAll(() => rmSync(folder, { recursive: true }))

function file(name: string, ...items: object[]): string {
  writeFileSync(join(folder, name), JSON.stringify({ kind: 'List', items }))
  return join(folder, name)
}

const all = await smallOperatorManifests(1)
const path = file('operator.json', ...all)
const definitions = file('definitions.json', ...all.slice(0, 1))
const bare = file('bare.json', ...all.slice(1))
const object = { ...SMALL_POSTGRES, metadata: { name: 'orders' } }
const anywhere = { postgresql: file('db.json', object) }
const inShop = {
  postgresql: file('shop.json', { ...object, metadata: { name: 'orders', namespace: 'shop' } }),
}
const settings = { operators: [{ path, namespace: 'ops' }] }

test("an operator without a namespace goes into the database's, with its bindings", async () => {
  const chosen = await chooseOperators({ target: 'lab', operator: [definitions, bare] }, inShop)
  expect(chosen).toMatchObject({ namespace: 'shop', installations: [{}, { namespace: 'shop' }] })
  expect(
    objectsOfOperators(chosen).find((one) => one.object.kind === 'RoleBinding')?.object,
  ).toMatchObject({ subjects: [{ namespace: 'shop' }] })
})

test("a database without a namespace goes into the operator's, and a flag keeps its setting", async () => {
  expect(
    await chooseOperators({ target: 'lab', operator: [path], settings }, anywhere),
  ).toMatchObject({ namespace: 'ops' })
})

test("the setting applies only to an operator's database on the lab", async () => {
  expect(await chooseOperators({ target: 'lab', settings }, inShop)).toMatchObject({
    namespace: 'shop',
    installations: [{ namespace: 'ops' }],
  })
  expect(await chooseOperators({ target: 'eks', settings }, inShop)).toBeUndefined()
  expect(
    await chooseOperators({ target: 'lab', settings }, { etcd: shippedManifests('etcd') }),
  ).toBeUndefined()
})

const editor = {
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRole',
  metadata: { name: 'editor' },
  rules: [{ apiGroups: ['example.com'], resources: ['*'], verbs: ['create'] }],
}
const bucket = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'env' },
  data: { WAL_S3_BUCKET: 'invented' },
}

test.for<[string, Partial<Parameters<typeof chooseOperators>[0]>, Record<string, string>]>([
  ['only on the lab', { target: 'eks' }, inShop],
  ['needs the manifests', {}, {}],
  ['no Deployment', { operator: [definitions] }, inShop],
  [
    'needs a CustomResourceDefinition of example.com',
    { operator: [bare, file('editor.json', editor)] },
    inShop,
  ],
  [
    'serves only v1',
    {},
    { postgresql: file('v2.json', { ...object, apiVersion: 'example.com/v2' }) },
  ],
  ['no Helm chart', { settings: { operators: [{ path, values: ['v.yaml'] }] } }, inShop],
  ['WAL_S3_BUCKET', { operator: [path, file('bucket.json', bucket)] }, inShop],
])('refuses: %s', async ([text, request, manifests]) => {
  await expect(
    chooseOperators({ target: 'lab', operator: [path], ...request }, manifests),
  ).rejects.toThrow(text)
})
