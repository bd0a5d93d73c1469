import { existsSync, globSync } from 'node:fs'
import { join } from 'node:path'
import { INSTALL_ROOT, ownModule } from '../../base/std/installation.ts'

/**
 * The scenario files of these folders, sorted: `scenarios/mysql/clients.scenario.ts`. They have the
 * names of their sources in a package too.
 */
export function scenarioFiles(roots: readonly string[]): string[] {
  const files = roots.flatMap((root) =>
    globSync(`scenarios/**/*.scenario.${root === INSTALL_ROOT ? '{ts,js}' : 'ts'}`, { cwd: root }),
  )
  return [...new Set(files.map((file) => file.replace(/\.js$/, '.ts')))].toSorted()
}

/** The full path of a scenario file. The project's file replaces zonefall's of the same name. */
export function scenarioPath(root: string, file: string): string {
  return existsSync(join(root, file)) ? join(root, file) : ownModule(file)
}
