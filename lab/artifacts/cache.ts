import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readdir, rename, rm, stat, utimes, writeFile } from 'node:fs/promises'
import { join, relative, sep } from 'node:path'

import { LabError, LabRefusal } from '../std/lab-error.ts'
import { lock } from '../std/lock.ts'
import { cacheFolder } from '../std/paths.ts'
import { ArtifactError } from './artifact-error.ts'
import type { BuildContext, PackageCount, Recipe, RecipeName } from './recipe.ts'
import { runCommand } from './run-command.ts'
import { differences, looksWhole, seal, sealPaths } from './seal.ts'
import { BUILD_TOOLS, buildEnvironment, toolsToFetch } from './tools/build-tools.ts'

/** Time to wait for another process that builds the same artifact. */
export const LOCK_TIMEOUT_MS = 40 * 60_000

/** A progress report of a build. */
export interface ArtifactProgress {
  readonly artifact: RecipeName
  /** The current step, in a few words. */
  readonly step: string
  /** Set when the step has begun earlier, and only reports how far it is. */
  readonly packages?: PackageCount | undefined
  /** Time since the work on this artifact began. */
  readonly elapsedMs: number
  readonly state: 'present' | 'waiting' | 'building' | 'built' | 'failed'
}

/**
 * The folder of finished artifacts. Each is a folder `<recipe>-<key>/` with its seal beside it.
 * `tmp/` holds unfinished builds, `logs/` their output, and `locks/` one file per key. `gopath/`
 * has Go's modules and compiled packages.
 */
export class Cache {
  readonly root: string

  /** @param root Default `$XDG_CACHE_HOME/zonefall`, or `~/.cache/zonefall`. */
  constructor(root = cacheFolder()) {
    this.root = root
  }

  /** Path of the artifact with this recipe and key, even if it isn't built yet. */
  pathOf(name: RecipeName, key: string): string {
    return join(this.root, `${name}-${key}`)
  }

  /** @throws ArtifactError if the artifact must be built and a tool for it is missing */
  async checkTools(recipe: Recipe, key: string): Promise<void> {
    if (!(await looksWhole(this.pathOf(recipe.name, key)))) requireTools(recipe)
  }

  /**
   * Builds an artifact if it is missing, and returns its path. If several processes ask for it at
   * the same time, one builds it and the others wait. An interrupted build never counts as an
   * artifact, and the next build removes its files.
   */
  async ensure(
    recipe: Recipe,
    key: string,
    input: (name: RecipeName) => string,
    tell: (progress: ArtifactProgress) => void,
    signal?: AbortSignal,
  ): Promise<string> {
    const dir = this.pathOf(recipe.name, key)
    const startedAt = performance.now()
    const say = (state: ArtifactProgress['state'], step: string, packages?: PackageCount): void => {
      const elapsedMs = Math.round(performance.now() - startedAt)
      tell({ artifact: recipe.name, step, packages, elapsedMs, state })
    }
    if (await looksWhole(dir)) {
      await markUsed(dir)
      say('present', recipe.purpose)
      return dir
    }
    await using _lock = await lock(join(this.root, 'locks', `${recipe.name}-${key}`), {
      timeoutMs: LOCK_TIMEOUT_MS,
      signal,
      onWait: () => say('waiting', `waiting for another process to build: ${recipe.purpose}`),
    })
    if (await looksWhole(dir)) {
      say('present', 'built by another process')
      return dir
    }
    try {
      await this.#build(recipe, key, dir, input, (...step) => say('building', ...step), signal)
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error)
      say('failed', signal?.aborted ? `stopped: ${recipe.purpose}` : why)
      throw error
    }
    say('built', recipe.purpose)
    return dir
  }

  async #build(
    recipe: Recipe,
    key: string,
    dir: string,
    input: (name: RecipeName) => string,
    step: BuildContext['step'],
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const startedAt = performance.now()
    await this.#removeLeftovers(recipe.name, key, dir)
    await mkdir(join(this.root, 'tmp'), { recursive: true })
    await mkdir(join(this.root, 'logs'), { recursive: true })
    const workDir = await mkdtemp(join(this.root, 'tmp', `${recipe.name}-${key}-`))
    const logPath = join(this.root, 'logs', `${recipe.name}-${key}.log`)
    await writeFile(logPath, '')
    const scratchDir = join(workDir, 'scratch')
    const env = buildEnvironment(this.root, scratchDir, toolsToFetch(recipe).map(input))
    // A recipe may run commands side by side. When one fails, the others must end too.
    const ended = new AbortController()
    const stop = AbortSignal.any(signal ? [signal, ended.signal] : [ended.signal])
    const context: BuildContext = {
      outDir: join(workDir, 'out'),
      scratchDir,
      logPath,
      input: (name) => {
        if (recipe.dependsOn.includes(name)) return input(name)
        throw new ArtifactError(`The recipe ${recipe.name} uses ${name} without depending on it.`)
      },
      step,
      run: (command, options) =>
        runCommand(command, logPath, {
          ...options,
          env: { ...env, ...options?.env },
          signal: stop,
        }),
    }
    try {
      await mkdir(context.outDir)
      await mkdir(context.scratchDir)
      await recipe.build(context)
      step('sealing')
      await rename(context.outDir, dir)
      const buildMs = Math.round(performance.now() - startedAt)
      await seal(dir, { recipe: recipe.name, key, buildMs })
    } catch (error) {
      if (error instanceof ArtifactError) throw error
      const why = error instanceof Error ? error.message : String(error)
      throw new ArtifactError(`Building ${recipe.name} failed: ${why}; read ${logPath}.`, {
        cause: error,
        log: logPath,
      })
    } finally {
      ended.abort()
      await rm(workDir, { recursive: true, force: true, maxRetries: 3 })
    }
  }

  /**
   * Removes the files of interrupted builds. Call it only with the lock held: then no other process
   * is building these files.
   */
  async #removeLeftovers(name: RecipeName, key: string, dir: string): Promise<void> {
    await this.remove(dir)
    for (const entry of await list(join(this.root, 'tmp'))) {
      if (entry.startsWith(`${name}-${key}-`)) {
        await rm(join(this.root, 'tmp', entry), { recursive: true, force: true })
      }
    }
  }

  /**
   * Removes one artifact. The seal goes first, so that a partly removed artifact never counts as
   * complete.
   */
  async remove(dir: string): Promise<void> {
    const { seal: sealFile, files } = sealPaths(dir)
    await rm(sealFile, { force: true })
    await rm(files, { force: true })
    await rm(dir, { recursive: true, force: true })
  }

  /**
   * Removes every artifact, half-finished build and log that doesn't belong to `keys`. It keeps
   * artifacts that another process is building, those that are `inUse` (paths in artifacts), and
   * those that were used or built in the last `unusedForMs`. Returns the names of the removed
   * artifacts.
   */
  async prune(
    keys: ReadonlyMap<RecipeName, string>,
    spared: { readonly inUse?: readonly string[]; readonly unusedForMs?: number } = {},
  ): Promise<string[]> {
    const { inUse = [], unusedForMs = 0 } = spared
    const kept = new Set([
      ...[...keys].map(([name, key]) => `${name}-${key}`),
      ...inUse.map((path) => relative(this.root, path).split(sep)[0]),
    ])
    const removed: string[] = []
    const found = new Set<string>()
    for (const folder of ['', 'tmp', 'logs']) {
      for (const entry of await list(join(this.root, folder))) {
        const id = /^[a-z][a-z0-9.-]*-[0-9a-f]{16}/.exec(entry)?.[0]
        if (id !== undefined) found.add(id)
      }
    }
    for (const id of found) {
      if (kept.has(id) || Date.now() - (await this.#lastUsedAt(id)) < unusedForMs) continue
      try {
        await using _lock = await lock(join(this.root, 'locks', id), { timeoutMs: 1 })
        await this.remove(join(this.root, id))
        await rm(join(this.root, 'logs', `${id}.log`), { force: true })
        for (const entry of await list(join(this.root, 'tmp'))) {
          if (entry.startsWith(`${id}-`)) {
            await rm(join(this.root, 'tmp', entry), { recursive: true, force: true })
          }
        }
        removed.push(id)
      } catch (error) {
        if (!(error instanceof LabError)) throw error
      }
    }
    return removed.sort()
  }

  /** Time when the artifact was last asked for or built, as in `Date.now`; 0 if unknown. */
  async #lastUsedAt(id: string): Promise<number> {
    const traces = [sealPaths(join(this.root, id)).seal, join(this.root, 'logs', `${id}.log`)]
    const times = traces.map((path) => stat(path).catch(() => ({ mtimeMs: 0 })))
    return Math.max(...(await Promise.all(times)).map(({ mtimeMs }) => mtimeMs))
  }

  /**
   * Reads a built artifact in full and compares it with its seal.
   * @throws ArtifactError if it is not built or differs; the message says how to build it again.
   */
  async verify(name: RecipeName, key: string): Promise<void> {
    const dir = this.pathOf(name, key)
    if (!existsSync(sealPaths(dir).seal)) {
      throw new ArtifactError(
        `${name} is not built; build it with \`npx zonefall lab cache build\`.`,
      )
    }
    const wrong = await differences(dir)
    if (wrong.length > 0) {
      throw new ArtifactError(
        `${name} differs from what was built (${wrong.slice(0, 3).join(', ')}${wrong.length > 3 ? `, ${wrong.length - 3} more` : ''}); remove ${dir} and run again to rebuild it.`,
      )
    }
  }
}

/** Sets the seal's time, which is the time when the artifact was last asked for. */
async function markUsed(dir: string): Promise<void> {
  const now = new Date()
  await utimes(sealPaths(dir).seal, now, now)
}

function requireTools(recipe: Recipe): void {
  const folders = (process.env['PATH'] ?? '').split(':')
  const missing = Object.entries(recipe.tools).filter(
    ([command]) =>
      !(command in BUILD_TOOLS) && !folders.some((folder) => existsSync(join(folder, command))),
  )
  if (missing.length === 0) return
  const named = missing.map(([command, source]) => `${command} (${source})`).join(' and ')
  throw new LabRefusal(
    `Building ${recipe.name} needs ${named} on PATH; install what is missing and try again.`,
  )
}

async function list(dir: string): Promise<string[]> {
  return existsSync(dir) ? readdir(dir) : []
}
