import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { needsTool } from '../../base/std/testing/needs-tool.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { inventoryOf } from '../../discovery/recognition/inventory.ts'
import { object } from '../../discovery/recognition/testing/objects.ts'
import { chooseOperators } from './choose-operators.ts'
import { unmetNeeds } from './operator-needs.ts'

const folder = mkdtempSync(join(tmpdir(), 'zonefall-operator-needs-'))
afterAll(() => rmSync(folder, { recursive: true }))

function definition(group: string, kind: string): ManifestObject[] {
  const spec = `spec: { group: ${group}, names: { kind: ${kind} }, versions: [{ name: v2, served: true }] }`
  const name = `${kind.toLowerCase()}s.${group}`
  return object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', name, spec)
}

const cluster = (spec: string): ManifestObject[] =>
  object('mysql.oracle.com/v2', 'InnoDBCluster', 'shop', `spec: { ${spec} }`)

function needs(installed: ManifestObject[], database: ManifestObject[]): string[] {
  return unmetNeeds([{ path: 'op', namespace: 'ops', objects: installed }], [inventoryOf(database)])
}

test('a Secret that only the object names gets a note, and a secret value does not', () => {
  const database = cluster(
    'secretName: root, tlsCASecretName: ca, backup: { keySecretRef: { name: key } }, clientSecret: hidden',
  )
  const named = needs([], [...database, ...object('v1', 'Secret', 'ca')]).map(
    (note) => /InnoDBCluster shop names Secret (\S+), which is in no file/.exec(note)?.[1],
  )
  expect(named.toSorted((a = '', b = '') => a.localeCompare(b))).toEqual(['key', 'root'])
})

test('an operator that may create Certificates gets a note, unless cert-manager is installed', () => {
  const rules =
    'rules: [{ apiGroups: [cert-manager.io], resources: [certificates], verbs: [create] }]'
  const role = object('rbac.authorization.k8s.io/v1', 'ClusterRole', 'op', rules)
  expect(needs(role, cluster(''))).toEqual([expect.stringContaining('install cert-manager')])
  expect(needs([...definition('cert-manager.io', 'Certificate'), ...role], cluster(''))).toEqual([])
})

test.runIf(needsTool('helm'))(
  'a chart sees cert-manager, and the kinds of an earlier --operator',
  async () => {
    const write = (name: string, [one]: ManifestObject[], before = ''): string => {
      writeFileSync(join(folder, name), before + JSON.stringify(one?.object))
      return join(folder, name)
    }
    const asks = ['cert-manager.io/v1', 'mysql.oracle.com/v2/InnoDBCluster'].map(
      (api) =>
        `{{ if not (.Capabilities.APIVersions.Has "${api}") }}{{ fail "${api}" }}{{ end }}\n`,
    )
    mkdirSync(join(folder, 'chart/templates'), { recursive: true })
    writeFileSync(join(folder, 'chart/Chart.yaml'), 'apiVersion: v2\nname: op\nversion: 0.1.0')
    write('chart/templates/op.yaml', object('apps/v1', 'Deployment', 'op'), asks.join(''))
    const operator = [
      write('kinds.yaml', definition('mysql.oracle.com', 'InnoDBCluster')),
      join(folder, 'chart'),
    ]
    const manifests = { mysql: write('db.yaml', cluster('instances: 3')) }
    const chosen = await chooseOperators({ target: 'lab', operator }, manifests)
    expect(chosen?.installations[1]?.objects).toMatchObject([{ object: { kind: 'Deployment' } }])
  },
)
