import { execFile } from 'node:child_process'
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const MAIN: string = join(import.meta.dirname, '../../cli/main.ts')
const TUTORIAL: string = join(import.meta.dirname, 'testing/tutorial.yaml')

test("the tutorial's MySQL passes with a warning, and every report names the lab's images", async () => {
  await using out = await mkdtempDisposable(join(tmpdir(), 'zonefall-tutorial-'))
  const { stdout, stderr } = await promisify(execFile)(
    process.execPath,
    [MAIN, 'run', 'mysql/tutorial/services', '--manifests', TUTORIAL, '--out', out.path],
    { env: { ...process.env, ZONEFALL_LAB: 'tutorial-test', NO_COLOR: '1' } },
  )
  expect(stderr).toMatch(/xtrabackup:1\.0 has .*schema 1/)
  const reports = await Promise.all(
    ['summary.md', 'report.html', 'report.json'].map((file) =>
      readFile(join(out.path, 'latest', file), 'utf8'),
    ),
  )
  for (const text of [stdout, ...reports]) {
    expect(text).toContain('1 scenario passed')
    expect(text.replaceAll(/\s+/g, ' ')).toContain(
      'The lab used its own images in place of mysql:5.7 and gcr.io/google-samples/xtrabackup:1.0',
    )
  }
})
