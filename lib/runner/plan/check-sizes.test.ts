import { cp, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ORDERS } from '../../../test/benches/existing-database.ts'
import { parseSize } from '../../base/model/fill.ts'
import { roomOf } from '../preflight/fill-room.ts'
import { prepareSetup } from '../preflight/prepare-setup.ts'
import { shippedManifests } from '../project/manifests.ts'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { checkSizes, notesOnSizes } from './check-sizes.ts'

const GIB = 2 ** 30
const own = (setup: string) => ({ [setup]: shippedManifests(setup) })

test.for([
  ['2Gi', 2 * GIB],
  ['1.5Ti', 1536 * GIB],
  ['1Mi', 2 ** 20],
  ['0Gi', undefined],
  ['2G', 2e9],
  ['2GB', 2e9],
  ['2GiB', 2 * GIB],
  ['2.5 GiB', 2.5 * GIB],
  ['500M', 5e8],
  ['2048Ki', 2 ** 21],
  ['500m', undefined],
  ['2Gb', undefined],
  ['2,5Gi', undefined],
  ['2', undefined],
  ['', undefined],
] as const)('the size %j has %s bytes', ([text, bytes]) => {
  expect(parseSize(text)).toBe(bytes)
})

test.for<[Parameters<typeof checkSizes>[0], number, string]>([
  [{ sizes: { etcd: GIB }, manifests: {} }, 99, "zonefall can't fill etcd"],
  [
    { sizes: { existing: GIB }, manifests: {}, existing: { existing: ORDERS } },
    99,
    'never fills a running database',
  ],
  [
    { sizes: { cassandra: GIB }, manifests: own('cassandra') },
    99,
    'Each server of cassandra has 1.0 GiB',
  ],
  [
    { sizes: { postgresql: GIB }, manifests: own('postgresql') },
    99,
    'Each server of pg has 1.0 GiB',
  ],
  [{ sizes: { mysql: 2 * GIB }, manifests: own('mysql') }, 10, "the lab's disk has 10.0 GiB free"],
])('%j is refused with %i GiB free', async ([options, free, text]) => {
  await expect(checkSizes(options, async () => free * GIB)).rejects.toThrow(text)
})

test.for([
  ['cassandra', 'cassandra', 7],
  ['postgresql', 'pg', 6],
] as const)('the volumes of the sample %s grow with the size', async ([setup, name, gib]) => {
  const sources = { sizes: { [setup]: 2 * GIB }, manifests: {} }
  await checkSizes(sources, undefined)
  const place = { target: { kind: 'eks', namespace: 'default' }, runId: 'r' } as const
  const { adapted } = await prepareSetup(setup, sources, place)
  expect(roomOf(adapted, [name])).toEqual([{ name, bytes: gib * GIB, dataBytes: gib * GIB }])
  expect(
    roomOf((await prepareSetup(setup, { manifests: {} }, place)).adapted, [name])[0]?.bytes,
  ).toBe(GIB)
})

test.for([
  ['postgresql', '20-cluster.yaml', /^ {2}storage:$/m, '  walStorage: { size: 20Gi }\n$&'],
  [
    'galera',
    '50-statefulset.yaml',
    /^ {2}volumeClaimTemplates:$/m,
    '$&\n    - { metadata: { name: binlog }, spec: { resources: { requests: { storage: 20Gi } } } }',
  ],
] as const)('a large volume for the logs of %s holds no rows', async ([setup, file, at, text]) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-sizes-'))
  await cp(shippedManifests(setup), folder.path, { recursive: true })
  const path = join(folder.path, file)
  await writeFile(path, (await readFile(path, 'utf8')).replace(at, text))
  const check = (bytes: number) =>
    checkSizes({ sizes: { [setup]: bytes }, manifests: { [setup]: folder.path } }, undefined)
  await expect(check(4 * GIB)).rejects.toThrow(/^The data volume of \w+ has [14].0 GiB/)
  await expect(check(GIB / 2)).resolves.toBeUndefined()
})

test("the plan says that it can't check the volumes of an operator", async () => {
  const manifests = { mysql: join(INSTALL_ROOT, 'test/moco/cluster.yaml') }
  const sizes = { mysql: 5 * GIB }
  expect((await notesOnSizes({ sizes, manifests }))[1]).toMatch(/^Not checked: .* needs 15Gi/)
  expect(await notesOnSizes({ sizes, manifests: {} })).toHaveLength(1)
})
