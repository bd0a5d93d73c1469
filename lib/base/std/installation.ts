import { homedir, userInfo } from 'node:os'
import { dirname, extname, join, relative } from 'node:path'
import { sudoUser } from './sudo-user.ts'

/**
 * The folder with zonefall's own `lib`, `lab` and `scenarios`: a checkout, or `dist` in a
 * package. The user's files are below `projectRoot()`.
 */
export const INSTALL_ROOT: string = join(import.meta.dirname, '../../..')

/** A checkout runs its TypeScript sources. A package has JavaScript in their place. */
export const IS_CHECKOUT: boolean = extname(import.meta.filename) === '.ts'

/** The folder with `docs`, `examples` and `manifests`, which a package has outside of `dist`. */
export const PACKAGE_ROOT: string = IS_CHECKOUT ? INSTALL_ROOT : dirname(INSTALL_ROOT)

/** The full path of one of zonefall's modules, by the path of its source: `lib/cli/main.ts`. */
export function ownModule(source: string): string {
  return join(INSTALL_ROOT, IS_CHECKOUT ? source : source.replace(/\.ts$/, '.js'))
}

/** How a message names one of zonefall's own files, so that the user finds it: `docs/start/eks.md`. */
export function ownFile(path: string): string {
  const fromHere = relative(process.cwd(), join(PACKAGE_ROOT, path))
  return fromHere.startsWith('..') ? join(PACKAGE_ROOT, path) : fromHere
}

/**
 * Where Node keeps compiled code. A package may be read-only, so it uses the user's cache. Under
 * sudo it is root's own, because Node writes it after the last chance to give it to the user.
 */
export function compileCacheFolder(): string {
  if (sudoUser()) return join(userInfo().homedir, '.cache/zonefall-node/compiled')
  return IS_CHECKOUT
    ? join(INSTALL_ROOT, 'node_modules/.cache/node')
    : join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'zonefall-node/compiled')
}
