import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { ownModule } from '../base/std/installation.ts'

const PRINT_MODULES = `import { registerHooks } from 'node:module'
registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) })`

test.for(['run --help', 'completion bash'])('%s loads no large package', (args) => {
  const hook = `data:text/javascript,${encodeURIComponent(PRINT_MODULES)}`
  const printed = execFileSync(process.execPath, [
    '--import',
    hook,
    ownModule('lib/cli/main.ts'),
    ...args.split(' '),
  ])
  const packages = new Set(String(printed).match(/(?<=node_modules\/)[^/]+/g))
  expect([...packages].toSorted()).toEqual(['commander', 'fastest-levenshtein'])
})
