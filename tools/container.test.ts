import { spawnSync } from 'node:child_process'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { HOST_PACKAGES } from '../lab/artifacts/host-packages.ts'
import { LOADING_PACKAGES } from '../lab/registry/load-image.ts'
import manifest from '../package.json' with { type: 'json' }

const read = (name: string): Promise<string> =>
  readFile(join(import.meta.dirname, '../.devcontainer', name), 'utf8')

test('the image has each package that the lab would install', async () => {
  const [, installed = ''] = /apt-get install([^&]*)/.exec(await read('Dockerfile')) ?? []
  expect(installed.split(/\s+/)).toEqual(
    expect.arrayContaining(Object.keys({ ...HOST_PACKAGES, ...LOADING_PACKAGES })),
  )
})

test('the container runs the command of `npm test`', async () => {
  expect(await read('test')).toContain(`\nexec ${manifest.scripts.test} "$@"\n`)
})

test.for([
  ['Docker with 2 GiB', '{"MemTotal":2054000000}', [], 3, /^error: .*1958 MiB[^]*colima start/],
  ['Podman with 2 GiB', '{"host":{"memFree":1,"memTotal": 2054000000}}', [], 3, /^error: /],
  ['chosen scenarios with 2 GiB', '{"MemTotal":2054000000}', ['etcd'], 0, /^warning: /],
  ['Docker with 4 GiB', '{"MemTotal":4094000000}', [], 0, /^$/],
  ['an engine that tells nothing', '', [], 0, /^$/],
] as const)('the memory of %s is judged before the build', async ([, info, args, code, said]) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-engine-'))
  const engine = join(folder.path, 'engine')
  await writeFile(engine, `#!/bin/sh\n[ $1 = info ] && echo '${info}' || echo $1`, { mode: 0o755 })
  const { status, stdout, stderr } = spawnSync(
    join(import.meta.dirname, '../.devcontainer/run'),
    args,
    { env: { ...process.env, CONTAINER_ENGINE: engine }, encoding: 'utf8' },
  )
  expect(stderr).toMatch(said)
  expect([status, stdout]).toEqual([code, code === 0 ? 'build\nrun\n' : ''])
})
