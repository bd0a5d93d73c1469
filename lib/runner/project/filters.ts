import { existsSync, realpathSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { PreflightError } from '../../base/model/errors.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { PACKAGE_ROOT } from '../../base/std/installation.ts'
import { guessFilter } from './guess-filter.ts'
import { projectRoot } from '../config/root.ts'

/** A filter that is the path of a scenario file, or of a folder that may have some. */
export interface PathFilter {
  /** The project, or else zonefall's own folder. */
  readonly root: string
  /** From the root: `scenarios/mysql`. */
  readonly path: string
  readonly line?: number
}

/** Undefined for a filter that names nothing in a folder `scenarios/`, and so is a text. */
export function asPath(filter: string): PathFilter | undefined {
  // Editors and stack traces add the column.
  const [, given = filter, line] = /^(.+?):(\d+)(?::\d+)?$/.exec(filter) ?? []
  // A plain word stays a name, even where a folder has it too.
  if (!/[./]|^scenarios$/.test(given) || !existsSync(given)) return undefined
  const full = realpathSync(given)
  for (const root of [projectRoot(), PACKAGE_ROOT]) {
    const folder = join(root, 'scenarios')
    if (!existsSync(folder)) continue
    const below = full === root ? '' : relative(realpathSync(folder), full)
    if (below.split(sep)[0] === '..') continue
    return { root, path: join('scenarios', below), ...(line && { line: Number(line) }) }
  }
  return undefined
}

/** Whether a filter names this setup, as a part of an id or of a path in `scenarios/`. */
export function namesSetup(filters: readonly string[], setup: string): boolean {
  return filters.some((filter) => (asPath(filter)?.path ?? filter).split('/').includes(setup))
}

/**
 * Whether there are filters, and each names some of these files, but not this one. A filter that is
 * only a part of a scenario's name could mean any file.
 */
export function namesOtherFiles(
  filters: readonly string[],
  file: string,
  files: readonly string[],
): boolean {
  const names = (filter: string, one: string): boolean => {
    const path = asPath(filter)?.path
    if (path !== undefined) return `${one}/`.startsWith(`${path}/`)
    const stem = one.replace(/^scenarios|\.scenario\.\w+$/g, '')
    const text = filter.replace(/^\.\//, '/')
    // `/mysql/clients` is named by `clients`, and by `clients/cordon` too.
    const folder = text.slice(0, text.lastIndexOf('/') + 1)
    return `/${one}`.includes(text) || (folder.length > 1 && `${stem}/`.endsWith(folder))
  }
  return (
    filters.length > 0 &&
    filters.every((filter) => !names(filter, file) && files.some((one) => names(filter, one)))
  )
}

/**
 * The scenarios that a filter matches: those in the files under a path, the one at `FILE:LINE`, the
 * one with this id, or those with this text in their id or their file's name.
 */
export function findMatches(all: readonly ScenarioInfo[], filter: string): ScenarioInfo[] {
  const path = asPath(filter)
  return path ? atPath(all, path) : withText(all, filter)
}

/** @throws PreflightError if `findMatches` finds none */
export function matchesOf(all: readonly ScenarioInfo[], filter: string): ScenarioInfo[] {
  const found = findMatches(all, filter)
  if (found.length > 0) return found
  const path = asPath(filter)
  throw new PreflightError(`No scenario matches ${filter}.`, {
    hint: path ? hintForPath(path) : guessFilter(filter, all),
  })
}

function atPath(all: readonly ScenarioInfo[], { root, path, line }: PathFilter): ScenarioInfo[] {
  const under = all.filter(
    ({ file }) => `${file}/`.startsWith(`${path}/`) && existsSync(join(root, file)),
  )
  if (line === undefined) return under
  const begun = under.filter((info) => info.file === path && (info.line ?? Infinity) <= line)
  const last = Math.max(...begun.map((info) => info.line ?? 0))
  return begun.filter((info) => info.line === last)
}

function withText(all: readonly ScenarioInfo[], filter: string): ScenarioInfo[] {
  // `./db` must not match `standbys`.
  const text = filter.replace(/^\.\//, '/')
  // A complete id comes first, or `failover/cordon` would also select `failover/cordon-1`.
  const exact = all.filter(({ id }) => id === filter)
  if (exact.length > 0) return exact
  return all.filter(({ id, file }) => `/${id}`.includes(text) || `/${file}`.includes(text))
}

function hintForPath({ path, line }: PathFilter): string {
  return line === undefined
    ? `No scenario file at or under ${path} declares one. npx zonefall list shows the scenarios.`
    : `No scenario begins at or before line ${line}. Omit the line to choose the whole file.`
}
