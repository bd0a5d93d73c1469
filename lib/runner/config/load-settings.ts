import { stat } from 'node:fs/promises'
import { delimiter, dirname, extname, isAbsolute, join, relative, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { z } from 'zod'
import { allDatabases, setDefinitions } from '../../discovery/recognition/known-databases.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { importUserFile } from '../../base/std/import-user-file.ts'
import { chooseFrom } from '../../base/std/nearest.ts'
import { VARIABLES, withEnvironment } from './environment.ts'
import { findConfig } from './find-config.ts'
import { foldersUpFrom, projectRoot } from './root.ts'
import { type Settings, settingsSchema, usualPathsOf } from './settings.ts'
import { CONFIG_FILE } from '../../base/model/choices.ts'

export { CONFIG_FILE }

export interface LoadOptions {
  /** The file that `--config` names; default: ZONEFALL_CONFIG, then that of the project of `cwd`. */
  readonly path?: string
  readonly cwd?: string
  readonly env?: NodeJS.ProcessEnv
  /** Gets a sentence for each config file that is not read. */
  readonly tell?: (note: string) => void
}

/**
 * The settings of the config file, if there is one, replaced by those from the environment.
 * Afterwards this process knows the databases that the file defines.
 *
 * @throws PreflightError that names the file, or the variable, and the setting
 */
export async function loadSettings(options: LoadOptions = {}): Promise<Settings> {
  const { cwd = process.cwd(), env = process.env } = options
  const named = options.path ?? (env['ZONEFALL_CONFIG'] || undefined)
  const found = named === undefined ? findConfig(foldersUpFrom(projectRoot(cwd))) : undefined
  for (const note of found?.notes ?? []) options.tell?.(note)
  const file = named === undefined ? found?.path : await requireFile(resolve(cwd, named))
  const path = file ?? join(cwd, CONFIG_FILE)
  const written: Settings = file === undefined ? {} : check(await importDefault(file), file, {})
  // The workers run in the project's root, and a run's record must fit other machines too.
  for (const owner of Object.values(written.databases ?? {}).flatMap((one) => [
    one,
    one.application,
  ])) {
    if (owner?.load === undefined) continue
    owner.load = relative(projectRoot(cwd), resolve(found ? dirname(path) : cwd, owner.load))
  }
  const { definitions = [], ...fromFile } = withPathsFrom(
    found ? relative(cwd, dirname(path)) : '',
    written,
  )
  setDefinitions(definitions, path)
  refuseUnknownDatabases(fromFile, path)
  const settings = check(withEnvironment(fromFile, env), path, env)
  return definitions.length === 0 ? settings : { ...settings, definitions }
}

async function requireFile(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined)
  if (!found?.isFile()) {
    throw new PreflightError(`There is no config file ${path}.`, {
      hint: 'npx zonefall init writes one.',
    })
  }
  if (!['.json', '.yaml', '.yml', '.toml'].includes(extname(path))) return path
  throw new PreflightError(`The config file ${path} must be TypeScript or JavaScript.`, {
    hint: 'npx zonefall init --print shows a whole config file.',
  })
}

/** Makes the paths of a config file work from a subfolder, from which `folder` leads to the file. */
function withPathsFrom(folder: string, settings: Settings): Settings {
  if (folder === '') return settings
  const moved = (path: string): string =>
    path === '-' || isAbsolute(path) ? path : join(folder, path)
  const { kubeconfig, operators, databases } = structuredClone({ ...settings, definitions: [] })
  for (const database of Object.values(databases ?? {})) {
    const { manifests } = database
    if (manifests !== undefined)
      database.manifests = Array.isArray(manifests) ? manifests.map(moved) : moved(manifests)
    if (database.values) database.values = database.values.map(moved)
  }
  for (const operator of operators ?? []) {
    operator.path = moved(operator.path)
    if (operator.values) operator.values = operator.values.map(moved)
  }
  return {
    ...settings,
    ...(kubeconfig !== undefined && {
      kubeconfig: kubeconfig.split(delimiter).map(moved).join(delimiter),
    }),
    ...(operators && { operators }),
    ...(databases && { databases }),
  }
}

function refuseUnknownDatabases({ databases = {} }: Settings, path: string): void {
  const known = allDatabases().map(({ name }) => name)
  for (const [setup, { database }] of Object.entries(databases)) {
    if (database === undefined || known.includes(database)) continue
    throw new PreflightError(
      `${path}: databases.${setup}.database: unknown database ${database}.`,
      {
        hint: `${chooseFrom(database, known)} Or add it to the setting definitions.`,
      },
    )
  }
}

async function importDefault(path: string): Promise<unknown> {
  let loaded: unknown
  try {
    loaded = await importUserFile(path)
  } catch (error) {
    throw new PreflightError(`The config file ${path}${lineOf(error, path)} can't be loaded.`, {
      cause: error,
      hint: 'npx zonefall init --print shows a whole config file.',
    })
  }
  if (typeof loaded === 'object' && loaded !== null && 'default' in loaded) return loaded.default
  throw new PreflightError(`The config file ${path} has no default export.`, {
    hint: 'It should end in: export default defineConfig({ … })',
  })
}

/** `:12` if the error's stack names line 12 of the file; otherwise empty. */
function lineOf(error: unknown, path: string): string {
  // V8 gives the previous statement's line for an unknown name right after `export default`.
  if (!(error instanceof Error) || error instanceof ReferenceError) return ''
  const place = error.stack?.split(pathToFileURL(path).href)[1] ?? ''
  return /^(?:\?version=[^:]*)?(:\d+)/.exec(place)?.[1] ?? ''
}

const TYPES: Readonly<Record<string, string>> = {
  array: 'a list',
  boolean: 'true or false',
  int: 'a whole number',
  object: 'an object',
  record: 'an object',
  string: 'a text in quotes',
}

/** The message for a value of the wrong type, unless its setting has one. */
function wrongType(issue: z.core.$ZodRawIssue): string | undefined {
  if (issue.code !== 'invalid_type') return undefined
  return `must be ${TYPES[issue.expected] ?? `a ${issue.expected}`}`
}

/** An error names the variable if the environment has the wrong setting, otherwise the file. */
function check(settings: unknown, path: string, env: NodeJS.ProcessEnv): Settings {
  const result = settingsSchema.safeParse(settings, { error: wrongType })
  if (result.success) return result.data
  const [issue] = result.error.issues
  const reason = issue?.code === 'invalid_key' ? issue.issues[0] : issue
  const where = issue?.path.join('.') ?? ''
  const variable = Object.entries(VARIABLES).find(
    ([name, setting]) =>
      (env[name] ?? '') !== '' && (where === setting.path || where.startsWith(`${setting.path}.`)),
  )
  const source = variable?.[0] ?? path
  const said =
    issue?.code === 'unrecognized_keys'
      ? `unknown setting ${[where, issue.keys.join(', ')].filter(Boolean).join('.')}`
      : `${where === '' ? 'the settings' : where}: ${reason?.message ?? 'is not understood'}`
  const meant = issue?.code === 'unrecognized_keys' ? issue.keys.flatMap(usualPathsOf) : []
  const guess = meant.length === 0 ? '' : `Did you mean ${meant.join(', ')}? `
  throw new PreflightError(`${source}: ${said}.`, {
    hint: `${guess}npx zonefall init --print shows every setting there is.`,
  })
}
