import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { CONFIG_FILE, CONFIG_FILES } from '../../base/model/choices.ts'
import { PreflightError } from '../../base/model/errors.ts'

/** Such as `zonefall.config.yaml`, `zonefall.conf.ts`, `zonefall-config.ts` and `.zonefallrc`. */
const NEAR_MISSES = [
  /^\.?zonefall[._-]?(config|conf|cfg|rc)\.[cm]?[jt]sx?$/i,
  /^\.?zonefall(\.config|\.conf|rc)(\.(json[c5]?|ya?ml|toml))?$/i,
]

export interface FoundConfig {
  readonly path?: string
  /** A sentence for each config file that is there, but is not read. */
  readonly notes: readonly string[]
}

/**
 * Finds the config file of a project.
 *
 * @param folders the project, and those above it
 * @throws PreflightError if it has only a file with a similar name, whose limits would then be off
 */
export function findConfig([root = '.', ...above]: readonly string[]): FoundConfig {
  const [path, ...others] = configsIn(root)
  if (path !== undefined) {
    return { path, notes: others.map((other) => `${other} is not read, because ${path} is.`) }
  }
  const [similar] = [root, ...above].flatMap((folder) =>
    configsIn(folder).length > 0
      ? []
      : namesIn(folder)
          .filter((name) => NEAR_MISSES.some((pattern) => pattern.test(name)))
          .map((name) => join(folder, name)),
  )
  if (similar !== undefined) {
    throw new PreflightError(`${similar} is not a config file that zonefall reads.`, {
      hint: `Name it ${CONFIG_FILES.join(' or ')}. npx zonefall init --print shows a whole ${CONFIG_FILE}.`,
    })
  }
  const [outer] = above.flatMap(configsIn)
  if (outer === undefined) return { notes: [] }
  return {
    notes: [
      `${outer} is not read, because ${root} has scenarios of its own, and so is another project. To use it, pass --config.`,
    ],
  }
}

function configsIn(folder: string): string[] {
  const names = namesIn(folder)
  return CONFIG_FILES.filter((name) => names.includes(name)).map((name) => join(folder, name))
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder)
  } catch {
    // A user may pass through a folder without the right to list it.
    return []
  }
}
