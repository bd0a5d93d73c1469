import { registerHooks, type ResolveFnOutput } from 'node:module'

const LIB = new URL('../..', import.meta.url).href

/**
 * Lets a checkout's modules in `lib/` find one another by their paths alone, and each package only once.
 * For each of more than a thousand imports, Node would ask the file system for links and for the nearest package.json.
 */
export function resolveOwnModules(): void {
  const packages = new Map<string, ResolveFnOutput>()
  registerHooks({
    resolve(specifier, context, next) {
      if (!context.parentURL?.startsWith(LIB)) return next(specifier, context)
      if (specifier.startsWith('.')) {
        if (!specifier.endsWith('.ts')) return next(specifier, context)
        const url = new URL(specifier, context.parentURL).href
        return { url, format: 'module-typescript', shortCircuit: true }
      }
      const key = [specifier, ...context.conditions].join()
      const found = packages.get(key) ?? next(specifier, context)
      packages.set(key, found)
      return { ...found, shortCircuit: true }
    },
  })
}
