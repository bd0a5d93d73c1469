import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { ownModule } from '../base/std/installation.ts'

const PRINT_MODULES = `import { registerHooks } from 'node:module'
registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) })`

function packagesOf(args: string): string[] {
  const hook = `data:text/javascript,${encodeURIComponent(PRINT_MODULES)}`
  const printed = execFileSync(process.execPath, [
    '--import',
    hook,
    ownModule('lib/cli/main.ts'),
    ...args.split(' '),
  ])
  return [...new Set(String(printed).match(/(?<=node_modules\/)[^/]+|^node:https?$/gm))].toSorted()
}

test.for(['run --help', 'completion bash'])('%s loads no large package', (args) => {
  expect(packagesOf(args)).toEqual(['commander', 'fastest-levenshtein'])
})

test('a survey of files loads no client', { timeout: 60_000 }, () => {
  // These three come from cached bundles, which rolldown makes at the first start.
  expect(
    packagesOf('survey -f manifests/galera').filter(
      (name) => !/^(unbash|yaml|zod)$|rolldown/.test(name),
    ),
  ).toEqual([
    'commander',
    'fast-string-truncated-width',
    'fast-string-width',
    'fastest-levenshtein',
  ])
})

test.for(['--help', 'survey --help', 'lab up --help'])(
  '%s ends quietly if its reader is gone',
  async (args) => {
    const child = spawn(process.execPath, [ownModule('lib/cli/main.ts'), ...args.split(' ')])
    child.stdout.destroy()
    const [stderr, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')])
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  },
)
