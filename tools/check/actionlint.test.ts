import { execFile, spawnSync } from 'node:child_process'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { goEnvironment } from '../../lib/cluster/scheduling/testing/run-go.ts'

/** The name in Go's modules. */
const MODULE = 'github.com/rhysd/actionlint/cmd/actionlint'
const VERSION = 'v1.7.12'
const BUILD_MS = 8 * 60_000

const ROOT = join(import.meta.dirname, '../..')
const WORKFLOWS = globSync(['docs/nightly*.yml', '.github/workflows/*.yml'], { cwd: ROOT })
const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8')

/** Builds it once for all clones on this machine; undefined if there is no Go. */
async function actionlint(): Promise<string | undefined> {
  const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'zonefall')
  const program = join(cache, `actionlint-${VERSION}`, 'actionlint')
  if (existsSync(program)) return program
  if (spawnSync('go', ['version'], { env: goEnvironment() }).status !== 0) return undefined
  await mkdir(cache, { recursive: true })
  const made = await mkdtemp(join(cache, 'actionlint-build-'))
  try {
    const env = { ...goEnvironment(), GOBIN: made, GOFLAGS: '-mod=mod' }
    await promisify(execFile)('go', ['install', `${MODULE}@${VERSION}`], { env, timeout: BUILD_MS })
    // Another clone may have built the same program faster.
    await rename(made, dirname(program)).catch(() => undefined)
  } finally {
    await rm(made, { recursive: true, force: true })
  }
  return program
}

/**
 * Lists the errors in a workflow, one line each: in its schema, its expressions and its shell
 * scripts.
 */
function lint(program: string, file: string, text: string = read(file)): string[] {
  // By the file's path, it finds the repository's own actions.
  const args = ['-no-color', '-oneline', '-stdin-filename', join(ROOT, file), '-']
  const { stdout, stderr, status } = spawnSync(program, args, {
    input: text,
    encoding: 'utf8',
  })
  if (status !== 0 && status !== 1) throw new Error(`actionlint ended with ${status}: ${stderr}`)
  return stdout.split('\n').filter((line) => line !== '')
}

test(
  'each workflow passes actionlint, and one that is wrong does not',
  { timeout: BUILD_MS + 60_000 },
  async ({ skip }) => {
    const program = await actionlint()
    if (program === undefined) {
      skip('there is no Go to build actionlint with')
      return
    }
    expect(WORKFLOWS).toHaveLength(5)
    expect(WORKFLOWS.flatMap((file) => lint(program, file))).toEqual([])
    for (const [file, right, wrong, named] of [
      ['docs/nightly.yml', 'id-token: write', 'id-tokens: write', 'id-tokens'],
      ['docs/nightly.yml', 'env.AWS_REGION', 'envs.AWS_REGION', 'envs'],
      ['.github/workflows/week.yml', 'name: reports-', 'title: reports-', 'title'],
    ] as const) {
      const errors = lint(program, file, read(file).replace(right, wrong))
      expect(errors).toEqual([expect.stringContaining(named)])
    }
  },
)

// Dependabot updates only the repository's own workflows, and not those that `init` writes.
test('all workflows use the same version of an action', () => {
  const files = [...WORKFLOWS, ...globSync('.github/actions/*/action.yml', { cwd: ROOT })]
  const used = new Set(files.flatMap((file) => read(file).match(/(?<=uses: )\S+@\S+/g) ?? []))
  const actions = [...used].map((one) => one.split('@')[0])
  expect(actions).toContain('actions/checkout')
  expect(actions).toEqual([...new Set(actions)])
})
