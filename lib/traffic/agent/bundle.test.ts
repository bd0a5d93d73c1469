import { spawnSync } from 'node:child_process'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { allDatabases } from '../../discovery/recognition/known-databases.ts'
import { bundleAgent } from './bundle.ts'

test.each(allDatabases())(
  'the bundle of $title starts, has no other driver, and nothing of Kubernetes',
  async (database) => {
    const bundle = await bundleAgent(database)
    expect(bundle.length).toBeLessThan(512 * 1024)
    const code = gunzipSync(bundle).toString('utf8')
    expect(code.includes('NoHostAvailableError')).toBe(database.name === 'cassandra')
    expect(/kubeconfig|CoreV1Api/i.test(code)).toBe(false)

    await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-bundle-'))
    await writeFile(join(folder.path, 'agent.mjs'), code)
    const start = ['-e', "import('./agent.mjs')", 'agent.mjs', 'ctl']
    expect(spawnSync(process.execPath, start, { cwd: folder.path }).status).toBe(0)
  },
  30_000,
)

test("an alias replaces a module that the bundle can't have", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-bundle-'))
  const bundleOf = async (name: string, alias: Record<string, string>): Promise<Buffer> => {
    const source = join(folder.path, name)
    await writeFile(source, "import 'codec'\nexport default { open() {} }")
    return bundleAgent({ title: 'X', driver: pathToFileURL(source), alias })
  }
  const plain = join(folder.path, 'plain.js')
  await writeFile(plain, 'export {}')
  await expect(bundleOf('a.ts', {})).rejects.toThrow("doesn't start from a bundle")
  await expect(bundleOf('b.ts', { codec: plain })).resolves.toBeInstanceOf(Buffer)
}, 30_000)

test("the bundle alone removes the data of a user's driver, and says why it could not", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-bundle-'))
  const [source, program] = [join(folder.path, 'driver.ts'), join(folder.path, 'agent.mjs')]
  await writeFile(join(folder.path, 'package.json'), '{ "type": "commonjs" }')
  await writeFile(
    source,
    `import { type ConnectOptions, UnsupportedError } from 'zonefall/driver'
    export default { async open({ port, dataName }: ConnectOptions) {
      if (port === 2) throw new UnsupportedError('a replica')
      setInterval(() => {}, 1000)
      return { tearDown: async () => console.log(dataName), close() {} }
    } }`,
  )
  await writeFile(
    program,
    gunzipSync(await bundleAgent({ title: 'X', driver: pathToFileURL(source) })),
  )
  const tearDown = (dataName: string, port: number): unknown => {
    const access = JSON.stringify({ system: 'x', writesTo: '127.0.0.1', port, deadlineMs: 1 })
    return spawnSync(process.execPath, [program, 'tear-down', dataName, access], {
      encoding: 'utf8',
    })
  }
  expect(tearDown('zonefall_1', 1)).toMatchObject({ status: 0, stdout: 'zonefall_1\n' })
  expect(tearDown('zonefall_1', 2)).toMatchObject({ status: 1, stderr: 'a replica\n' })
  expect(tearDown('orders', 1)).toMatchObject({ status: 1, stdout: '' })
}, 30_000)

test('a driver that needs a file beside it is refused', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-bundle-'))
  const source = join(folder.path, 'driver.ts')
  await writeFile(source, `import fs from 'node:fs'; export default fs.readFileSync('api.proto')`)
  await expect(bundleAgent({ title: 'X', driver: pathToFileURL(source) })).rejects.toThrow(
    /doesn't start from a bundle: .*api\.proto/,
  )
}, 30_000)
