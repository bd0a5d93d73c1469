import { mkdtempDisposable, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { copyIn } from '../cluster/manifests/copy-record.ts'
import { loadManifests } from '../cluster/manifests/manifests.ts'
import { recordedObjects, serveObjects } from '../discovery/copy/testing/recorded-cluster.ts'
import type { Settings } from '../runner/config/settings.ts'
import { copyOptions } from '../runner/project/copies.ts'
import { listCommand } from './commands/list.ts'
import { planCommand } from './commands/run.ts'
import { applyCopies } from './copy-of.ts'

const ETCD = '--copy-of shop/etcd --context prod'

async function plan(line: string, given: Settings = {}) {
  await using cluster = await serveObjects(recordedObjects())
  const command = planCommand().action(() => undefined)
  command.parse([...line.split(' '), '--kubeconfig', cluster.kubeconfig], { from: 'user' })
  return {
    settings: await applyCopies(command, given),
    flags: command.opts(),
    requests: cluster.requests,
  }
}

test("a saved copy keeps the zones and the user's objects, and runs only on the lab", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-copy-'))
  const [own, saved] = [join(folder.path, 'own.json'), join(folder.path, 'saved')]
  const data = {
    a: 'on',
    b: 'y',
    c: '0755',
    d: '1e3',
    e: '0o17',
    f: '1_000',
    g: ' x\n\ty \n',
    h: '~',
  }
  const items = ['patroni', 'new'].map((name) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name },
    data,
  }))
  await writeFile(own, JSON.stringify({ kind: 'List', items }))
  const { flags } = await plan(
    `--copy-of shop/patroni --context prod --manifests ${own} --save ${saved}`,
    { target: 'eks' },
  )
  expect(flags).toMatchObject({ target: 'lab', context: undefined, kubeconfig: undefined })
  const objects = await loadManifests(saved)
  expect(objects.slice(-2).map(({ object }) => object)).toEqual(items)
  expect(copyIn(objects)).toMatchObject({
    dns: ['us-east-1b', 'us-east-1c'],
    differences: ['Your files replace ConfigMap patroni.', 'Your files add ConfigMap new.'],
  })
  await expect(copyOptions({ patroni: saved }, 'eks')).rejects.toThrow('only on the lab')
})

test('--save replaces only an earlier copy, and a damaged one is refused', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-copy-'))
  const file = join(folder.path, 'copy.yaml')
  const save = () => plan(`${ETCD} --save ${folder.path}`)
  await save()
  await save()
  await writeFile(
    file,
    `# Mine\n${(await readFile(file, 'utf8')).replace('zone: us-east-1b', 'zone: mars')}`,
  )
  await expect(save()).rejects.toThrow("can't be written")
  await expect(copyOptions({ etcd: file }, 'lab')).rejects.toThrow('original.zones')
})

test('--save keeps what a person may have edited', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-copy-'))
  const file = join(folder.path, 'copy.yaml')
  const save = () => plan(`${ETCD} --save ${folder.path}`)
  await save()
  const saved = await readFile(file, 'utf8')
  await writeFile(file, `\uFEFF${saved.replaceAll('\n', '\r\n')}`)
  await save()
  const edited = saved.replace('zone: us-east-1b', 'zone: us-east-1a')
  await writeFile(file, edited)
  await expect(save()).rejects.toThrow("can't be written")
  expect(await readFile(file, 'utf8')).toBe(edited)

  await rm(join(folder.path, '.zonefall-checksums'))
  await save()
  const [aside = ''] = (await readdir(folder.path)).filter((name) => name.endsWith('.bak'))
  expect(await readFile(join(folder.path, aside), 'utf8')).toBe(edited)
  expect(await readFile(file, 'utf8')).toBe(saved)
})

test('the answer names an optional Secret that the copy lacks', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-copy-'))
  await plan(`${ETCD} --save ${folder.path}`)
  const envFrom = ['given', 'absent'].map((name) => ({ secretRef: { name, optional: true } }))
  const items = [
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'given' } },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'tool' },
      spec: { containers: [{ name: 'tool', image: 'tool', envFrom }] },
    },
  ]
  await writeFile(join(folder.path, 'more.json'), JSON.stringify({ kind: 'List', items }))
  const { copies } = await copyOptions({ etcd: folder.path }, 'lab')
  expect(copies?.['etcd']?.assumes).toEqual([expect.stringContaining('Secret absent')])
})

test('the config file names a copy, which only commands that mean it read', async () => {
  const given = { databases: { etcd: { copyOf: 'shop/etcd', writesTo: 'etcd' } } }
  for (const line of ['--context prod', '--copy-of etcd --context prod', ETCD]) {
    expect((await plan(line, given)).settings.databases).toEqual({
      etcd: { manifests: expect.any(String), writesTo: 'etcd' },
    })
  }
  for (const line of ['cassandra', '--manifests x', '--target eks --context prod']) {
    const { settings, requests } = await plan(line, given)
    expect([settings.databases, requests]).toEqual([{}, []])
  }
})

test.for([
  ['--copy-of shop/etcd', 'needs --context'],
  [`${ETCD} --target eks`, 'only on the lab'],
  ['--copy-of etcd --context prod', 'does not name a running database'],
  ['--copy-of shop/etdc --context prod', 'No database etdc'],
  ['--save x', '--save writes one copy'],
  [`${ETCD} --manifests a=x --manifests b=y`, 'tests one database'],
] as const)('%s is refused', async ([line, text]) => {
  await expect(plan(line)).rejects.toThrow(text)
})

test('list --suites names the copy that it leaves out', async () => {
  using printed = vi.spyOn(console, 'error').mockImplementation(() => undefined)
  const command = listCommand().setOptionValue('suites', true)
  await applyCopies(command, { databases: { etcd: { copyOf: 'shop/etcd' }, mysql: {} } })
  expect(printed.mock.calls).toEqual([[expect.stringContaining('run --copy-of etcd --context')]])
})
