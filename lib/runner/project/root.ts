import { existsSync } from 'node:fs'
import { join, sep } from 'node:path'
import { CONFIG_FILE } from '../../base/model/choices.ts'
import { INSTALL_ROOT } from '../../base/std/installation.ts'

/**
 * The user's project, with its `scenarios/` and `reports/`: the working directory. A folder in
 * zonefall's checkout belongs to the checkout, unless it has a config file.
 */
export function projectRoot(cwd: string = process.cwd()): string {
  const isInside = cwd.startsWith(INSTALL_ROOT + sep) && !existsSync(join(cwd, CONFIG_FILE))
  return isInside ? INSTALL_ROOT : cwd
}
