import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { stringify } from 'yaml'

/** Writes a git repository for one test. A value that is no text is an object, or a list of them. */
export function repositoryOf(files: Readonly<Record<string, unknown>>): string {
  const outer = realpathSync(mkdtempSync(join(tmpdir(), 'zonefall-repository-')))
  onTestFinished(() => rmSync(outer, { recursive: true }))
  const root = join(outer, 'repository')
  mkdirSync(join(root, '.git'), { recursive: true })
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    const isRaw = typeof content === 'string' || Buffer.isBuffer(content)
    writeFileSync(
      join(root, path),
      isRaw
        ? content
        : [content]
            .flat()
            .map((one) => stringify(one))
            .join('---\n'),
    )
  }
  return root
}
