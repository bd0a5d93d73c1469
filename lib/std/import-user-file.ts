import { readFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { INSTALL_ROOT, ownModule } from './installation.ts'

const ENTRIES: ReadonlyMap<string, string> = new Map([
  ['zonefall', 'fixtures/index.ts'],
  ['zonefall/config', 'lib/config/define-config.ts'],
  ['zonefall/driver', 'lib/driver/index.ts'],
])

/**
 * Imports a config or scenario file. In it, `zonefall` is the installation that is running, even a
 * global one. It may use `import` in a CommonJS project, which is what `npm init` makes.
 */
export async function importUserFile(path: string): Promise<unknown> {
  const hooks = registerHooks({
    resolve: (specifier, context, next) => {
      const entry = ENTRIES.get(specifier)
      if (entry !== undefined) {
        return { url: pathToFileURL(ownModule(entry)).href, shortCircuit: true }
      }
      const found = next(specifier, context)
      return isUserModule(found.url) ? { ...found, format: 'module-typescript' } : found
    },
  })
  try {
    return await import(pathToFileURL(path).href)
  } finally {
    hooks.deregister()
  }
}

function isUserModule(url: string): boolean {
  if (!url.startsWith('file:') || !url.endsWith('.ts')) return false
  const path = fileURLToPath(url)
  if (path.startsWith(`${INSTALL_ROOT}/lib/`)) return false
  return /^\s*(import|export)\s/m.test(readFileSync(path, 'utf8'))
}
