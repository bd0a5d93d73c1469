import { readFileSync } from 'node:fs'
import { registerHooks, type ResolveHookContext } from 'node:module'
import { sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { earlierCommands } from './command-state.ts'
import { INSTALL_ROOT, ownModule } from './installation.ts'

const ENTRIES: ReadonlyMap<string, string> = new Map([
  ['zonefall', 'fixtures/index.ts'],
  ['zonefall/config', 'lib/runner/config/define-config.ts'],
  ['zonefall/driver', 'lib/traffic/driver/index.ts'],
])

/** These forms of `node:assert` tell the running scenario about each assertion. */
const ASSERT_MODULES: ReadonlyMap<string, string> = new Map([
  ['node:assert', 'lib/runner/worker/assertions/node-assert.ts'],
  ['node:assert/strict', 'lib/runner/worker/assertions/node-assert-strict.ts'],
])

const VITEST = 'lib/runner/worker/vitest-for-scenarios.ts'

/**
 * Imports a config or scenario file. In it, `zonefall` is the installation that is running, even a
 * global one. It may use `import` in a CommonJS project, which is what `npm init` makes.
 *
 * @param version Node runs a file only once for each version. It also applies to the user's files that it imports.
 * @param onVitest is called if one of the user's files imports vitest
 */
export async function importUserFile(
  path: string,
  version?: string,
  onVitest?: () => void,
): Promise<unknown> {
  const versions = [
    earlierCommands() > 0 ? `command-${earlierCommands()}` : [],
    version ?? [],
  ].flat()
  const query = versions.length === 0 ? '' : `?version=${encodeURIComponent(versions.join('-'))}`
  const hooks = registerHooks({
    resolve: (specifier, context, next) => {
      const entry = ENTRIES.get(specifier)
      if (entry !== undefined) {
        return { url: pathToFileURL(ownModule(entry)).href, shortCircuit: true }
      }
      if (specifier === 'vitest' && isImportByUser(context)) {
        onVitest?.()
        return { url: pathToFileURL(ownModule(VITEST)).href, shortCircuit: true }
      }
      const found = next(specifier, context)
      const counted = ASSERT_MODULES.get(found.url)
      if (counted !== undefined && isImportByUser(context)) {
        return { url: pathToFileURL(ownModule(counted)).href, shortCircuit: true }
      }
      const isVersioned = query !== '' && isUserFile(found.url) && !found.url.includes('?')
      const url =
        isVersioned && context.conditions.includes('import') ? found.url + query : found.url
      const format = formatOfUserModule(found.url)
      return { ...found, url, ...(format && { format }) }
    },
  })
  try {
    return await import(pathToFileURL(path).href + query)
  } finally {
    hooks.deregister()
  }
}

/** The assertions of a library are about its own state, so they are no checks of a scenario. */
function isImportByUser({ parentURL = '', conditions }: ResolveHookContext): boolean {
  return conditions.includes('import') && isUserFile(parentURL)
}

function isUserFile(url: string): boolean {
  if (!url.startsWith('file:')) return false
  const path = fileURLToPath(url)
  const isOwn = ['lib', 'fixtures'].some((folder) => path.startsWith(`${INSTALL_ROOT}/${folder}/`))
  return !isOwn && !path.split(sep).includes('node_modules')
}

/** Undefined unless the file has imports or exports, and its ending leaves the format open. */
function formatOfUserModule(url: string): string | undefined {
  if (!url.startsWith('file:')) return undefined
  const path = fileURLToPath(url)
  const isTypeScript = path.endsWith('.ts') && !path.startsWith(`${INSTALL_ROOT}/lib/`)
  if (!isTypeScript && !(path.endsWith('.js') && isUserFile(url))) return undefined
  if (!/^\s*(import|export)\s/m.test(readFileSync(path, 'utf8'))) return undefined
  return isTypeScript ? 'module-typescript' : 'module'
}
