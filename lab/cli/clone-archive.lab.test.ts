import { hash } from 'node:crypto'
import { once } from 'node:events'
import { appendFile, cp, mkdtempDisposable, readFile, symlink, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { $ } from 'zx/core'
import { REPOSITORY } from '../artifacts/cache-key.ts'
import { Cache } from '../artifacts/cache.ts'
import { labKeys } from '../artifacts/ensure-artifacts.ts'
import type { BuildContext } from '../artifacts/recipe.ts'
import { exportArtifacts, versionOf } from '../artifacts/share.ts'

/** The steps of `lab up` that choose an archive and import it. */
const FIRST_RUN = `import { Cache } from './lab/artifacts/cache.ts'
  import { labKeys } from './lab/artifacts/ensure-artifacts.ts'
  import { tryReleaseArchive } from './lab/cli/import-step.ts'
  import { releaseToTake } from './lab/cli/prepare-host.ts'
  const release = await releaseToTake()
  if (release) await tryReleaseArchive(new Cache(), labKeys(), release, () => {})`

test('a clone downloads the pinned archive, unless it has changed a recipe or wants to build', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-clone-'))
  const at = (path: string): string => join(folder.path, path)
  const [owner, amiKey] = [new Cache(at('owner')), labKeys().get('ami') ?? '']
  const build = ({ outDir }: BuildContext): Promise<void> =>
    writeFile(join(outDir, 'file'), 'built')
  const about = { purpose: 'test', dependsOn: [], sources: [], parameters: {}, tools: {} }
  await owner.ensure({ ...about, name: 'ami', build }, amiKey, String, () => {})
  await exportArtifacts(owner, labKeys(), at('archive'))
  const archive = await readFile(at('archive'))
  let downloads = 0
  await using server = createServer((_request, response) => {
    downloads += 1
    response.end(archive)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = z.object({ port: z.int() }).parse(server.address())

  for (const part of ['lab', 'lib/base']) {
    await cp(join(REPOSITORY, part), at(`clone/${part}`), { recursive: true })
  }
  await symlink(join(REPOSITORY, 'node_modules'), at('clone/node_modules'))
  const url = `http://127.0.0.1:${port}/archive`
  const labArchive = { url, sha256: hash('sha256', archive), key: versionOf(labKeys()) }
  await writeFile(at('clone/package.json'), JSON.stringify({ type: 'module', labArchive }))
  const firstRun = (cache: string, own = ''): Promise<unknown> => {
    const env = { PATH: process.env['PATH'], XDG_CACHE_HOME: at(cache), ZONEFALL_LAB_CACHE: own }
    return $({ cwd: at('clone'), env })`${process.execPath} --input-type=module --eval ${FIRST_RUN}`
  }

  await firstRun('first')
  expect(await readFile(at(`first/zonefall/ami-${amiKey}/file`), 'utf8')).toBe('built')
  await firstRun('second', 'none')
  await appendFile(at('clone/lab/artifacts/images/ami/import.sh'), '# changed\n')
  await firstRun('third')
  expect(downloads).toBe(1)
})
