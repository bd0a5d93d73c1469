import { once } from 'node:events'
import { createReadStream, globSync } from 'node:fs'
import { cp, mkdtempDisposable, readFile, stat, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { $ } from 'zx'
import { HOST_ARCHITECTURE } from '../lib/base/model/architectures.ts'
import { INSTALL_ROOT } from '../lib/base/std/installation.ts'
import manifest from '../package.json' with { type: 'json' }

const { version } = manifest

test(
  "a release's first run downloads the lab from where the package points, and builds nothing",
  { timeout: 60 * 60_000 },
  async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-release-'))
    const [assets, project] = [join(folder.path, 'assets'), join(folder.path, 'project')]
    const archive = join(assets, `zonefall-lab-${version}-${HOST_ARCHITECTURE.name}.tar.zst`)
    const asked: unknown[] = []
    // Like GitHub, it sends the caller on to another address.
    await using server = createServer(({ url }, response) => {
      asked.push(url)
      if (url !== '/storage') response.writeHead(302, { location: '/storage' }).end()
      else createReadStream(archive).pipe(response)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { port } = z.object({ port: z.number() }).parse(server.address())
    const url = `http://127.0.0.1:${port}/v${version}`
    const flags = ['--tag', `v${version}`, '--url', url, '--out', assets]
    await $({ cwd: INSTALL_ROOT, verbose: true })`npm run release -- ${flags}`
    // GitHub attaches no larger file to a release.
    expect((await stat(archive)).size).toBeLessThan(2 ** 31)

    await cp(join(INSTALL_ROOT, 'examples/etcd'), project, { recursive: true })
    await writeFile(join(project, 'package.json'), '{ "name": "shop" }')
    // With this lock file, npm takes the versions that `npm ci` left in its cache.
    await cp(join(INSTALL_ROOT, 'package-lock.json'), join(project, 'package-lock.json'))
    const env = {
      ...process.env,
      XDG_CACHE_HOME: join(folder.path, 'cache'),
      ZONEFALL_LAB: 'release-test',
      ZONEFALL_LAB_CACHE: undefined,
      ZONEFALL_LAB_IMAGES: 'own',
    }
    const inProject = $({ cwd: project, env, verbose: true, preferLocal: [project] })
    const tarball = join(assets, `zonefall-${version}.tgz`)
    await inProject`npm install --prefer-offline --no-audit --no-fund ${tarball}`
    const installed = await readFile(join(project, 'node_modules/zonefall/package.json'), 'utf8')
    expect(JSON.parse(installed)).toHaveProperty(
      'labArchive.0.url',
      `${url}/zonefall-lab-${version}-${HOST_ARCHITECTURE.name}.tar.zst`,
    )

    const { stdout } = await inProject`zonefall run etcd/each-zone/outage-1 --quick --timers short`
    expect(stdout).toContain('1 passed, 0 failed, 0 unknown')
    expect(asked).toEqual([
      `/v${version}/zonefall-lab-${version}-${HOST_ARCHITECTURE.name}.tar.zst`,
      '/storage',
    ])
    // Each build writes a log there.
    const logs = globSync('zonefall/logs/*', { cwd: env.XDG_CACHE_HOME })
    expect(logs.filter((log) => !log.endsWith('host-packages.log'))).toEqual([])
  },
)
