import { chmod, mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { loadSettings } from './load-settings.ts'

const CONFIG = `export default {
  kubeconfig: 'kube',
  operators: [{ path: 'operator', values: ['/small.yaml'] }],
  databases: { kv: { manifests: './chart', values: ['prod.yaml'] } },
}`

/** The settings and the notes of a command in `cwd`, in a folder with these files. */
async function loadAmong(files: Readonly<Record<string, string>>, cwd = '.', mode = 0o700) {
  await using root = await mkdtempDisposable(join(tmpdir(), 'zonefall-find-'))
  await chmod(root.path, mode)
  for (const [name, text] of Object.entries({ ...files, [`${cwd}/notes.txt`]: '' })) {
    await mkdir(dirname(join(root.path, name)), { recursive: true })
    await writeFile(join(root.path, name), text)
  }
  const notes: string[] = []
  const tell = (note: string) => void notes.push(note.replaceAll(`${root.path}/`, ''))
  return { settings: await loadSettings({ cwd: join(root.path, cwd), env: {}, tell }), notes }
}

test.for(['ts', 'mts', 'js', 'mjs'])('a CommonJS project may have a config in .%s', async (end) => {
  const files = { 'package.json': '{ "type": "commonjs" }', [`zonefall.config.${end}`]: CONFIG }
  expect(await loadAmong(files)).toMatchObject({ settings: { kubeconfig: 'kube' }, notes: [] })
})

test('from a subfolder, the paths of the config lead to the same files', async () => {
  expect((await loadAmong({ 'zonefall.config.ts': CONFIG }, 'a/b')).settings).toEqual({
    kubeconfig: '../../kube',
    operators: [{ path: '../../operator', values: ['/small.yaml'] }],
    databases: { kv: { manifests: '../../chart', values: ['../../prod.yaml'] } },
  })
})

test('the search ends at the top of a repository, and before a folder for everybody', async () => {
  const files = { 'zonefall.config.ts': CONFIG }
  expect((await loadAmong({ ...files, 'a/.git': '' }, 'a/b')).settings).toEqual({})
  expect((await loadAmong(files, 'a', 0o1777)).settings).toEqual({})
})

test('a config that is not read is named', async () => {
  const twins = { 'zonefall.config.ts': 'export default {}', 'zonefall.config.js': CONFIG }
  expect(await loadAmong(twins)).toEqual({
    settings: {},
    notes: ['zonefall.config.js is not read, because zonefall.config.ts is.'],
  })
  const nested = { 'zonefall.config.ts': CONFIG, 'a/scenarios/db/x.scenario.ts': '' }
  expect(await loadAmong(nested, 'a')).toEqual({
    settings: {},
    notes: [expect.stringContaining('zonefall.config.ts is not read')],
  })
})

test.for(['zonefall.config.yaml', 'zonefall.config.cjs', 'zonefall-config.ts', '.zonefallrc'])(
  '%s is refused, also from a subfolder',
  async (name) => {
    await expect(loadAmong({ [name]: '' }, 'a')).rejects.toThrow(`${name} is not a config file`)
  },
)

test("a manifest with zonefall's name is no config file", async () => {
  expect(await loadAmong({ 'zonefall-config.yaml': '' })).toEqual({ settings: {}, notes: [] })
})
