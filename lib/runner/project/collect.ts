import { existsSync, realpathSync } from 'node:fs'
import { join, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { getCallSites } from 'node:util'
import { setupOfId } from '../../base/model/run-time.ts'
import {
  asksAboutZoneLoss,
  type DeclaredOptions,
  type ScenarioInfo,
} from '../../base/model/scenario.ts'
import { DeclarationError, PreflightError } from '../../base/model/errors.ts'
import { importError } from './broken-file.ts'
import { namesOtherFiles } from './filters.ts'
import { readDeclaration } from './declaration.ts'
import { projectRoot } from '../config/root.ts'
import { impliedFile, isImplied, scenarioFiles, scenarioPath } from './scenario-files.ts'
import { slug } from '../../base/std/ids.ts'
import { importUserFile } from '../../base/std/import-user-file.ts'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { HOW_TO_RUN } from '../../base/model/how-to-run.ts'
import { currentProject } from './project.ts'
import { tellOnce } from './notices.ts'
import { unreadFiles } from './unread-files.ts'
import { betweenCommands } from '../../base/std/command-state.ts'

/**
 * A file's part of its scenarios' ids: `cassandra/failover` of
 * `scenarios/cassandra/failover.scenario.ts`.
 */
export function fileStem(file: string): string {
  const path = file.split(sep).join('/')
  const below = path.slice(path.lastIndexOf('scenarios/') + 'scenarios/'.length)
  return below.replace(/\.scenario\.\w+$/, '')
}

/** A scenario that a file declares, with the code that runs it. */
export interface DeclaredScenario {
  readonly info: ScenarioInfo
  /** Sentences about fields of its declaration that have no effect. */
  readonly notes: readonly string[]
  readonly run: (info: ScenarioInfo, skip: (reason: string) => void) => Promise<void>
  /** Runs once, after the last scenario of the file. */
  readonly endFile: (file: string) => Promise<void>
}

/** The file that is being imported, and what gets its scenarios. */
let importing:
  | {
      readonly file: string
      /** Set for a file of the project. */
      readonly url: string | undefined
      readonly declared: (scenario: DeclaredScenario) => void
    }
  | undefined

/** Node runs a file only once, so each further collection imports the files under a new version. */
let collections = 0
betweenCommands(() => (collections = 0))

/** Enough to get from a declaration through the user's helpers to the scenario file. */
const STACK_DEPTH = 30

/**
 * Gives a scenario to the code that imports its file.
 *
 * @throws DeclarationError if the declaration is invalid
 */
export function declareScenario(
  name: string,
  declaration: DeclaredOptions & { readonly title?: string },
  code: Pick<DeclaredScenario, 'run' | 'endFile'>,
): void {
  if (!importing) throw new Error(HOW_TO_RUN)
  const { file, url, declared } = importing
  const { title = '', options, notes } = readDeclaration(file, name, declaration)
  const id = `${fileStem(file)}/${name}`
  const line = getCallSites(STACK_DEPTH).find(
    ({ scriptName }) => scriptName.split('?')[0] === url,
  )?.lineNumber
  declared({ info: { id, file, ...(line && { line }), title, options }, notes, ...code })
}

/** The scenario file that is being imported, if one is. */
export function importedFile(): string | undefined {
  return importing?.file
}

/** @throws DeclarationError if a scenario's body is not a function */
export function requireBody(name: string, body: unknown): void {
  if (!importing || typeof body === 'function') return
  throw new DeclarationError(`${importing.file}: the scenario ${name} has no body.`, {
    hint: `Pass three arguments: scenario('${name}', { title: '…' }, async ({ … }) => { … }).`,
  })
}

/**
 * Imports a scenario file, which runs nothing. Import one file at a time, and each only once.
 *
 * @param file one of `scenarioFiles`
 * @param declared gets each scenario while the file declares it
 * @throws PreflightError if the file can't be imported
 */
export async function importScenarios(
  root: string,
  file: string,
  declared: (scenario: DeclaredScenario) => void,
): Promise<void> {
  const own = join(root, file)
  const url = existsSync(own) ? pathToFileURL(realpathSync(own)).href : undefined
  importing = { file, url, declared }
  try {
    const version = [collections > 1 ? collections : [], isImplied(root, file) ? file : []]
      .flat()
      .join('-')
    await importUserFile(scenarioPath(root, file), version || undefined, () =>
      tellOnce(
        `${file} imports vitest, whose true assertions count as no check. Import expect from 'zonefall'.`,
      ),
    )
  } catch (error) {
    throw importError(file, scenarioPath(root, file), error)
  } finally {
    importing = undefined
  }
}

/**
 * Finds zonefall's scenarios and the project's by importing their files, which runs nothing. They
 * are in the order of the files, and within a file in its own order. A database of the project
 * that declares no test of each zone gets one, which counts as the project's own.
 *
 * @param only a folder whose `scenarios/` is searched instead
 * @param filters if they all name other files, a broken file is only noted
 * @throws PreflightError if a file can't be imported, or if a declaration is invalid
 */
export async function collectScenarios(
  only?: string,
  filters: readonly string[] = [],
): Promise<ScenarioInfo[]> {
  collections += 1
  const root = only ?? projectRoot()
  const declared: DeclaredScenario[] = []
  const broken: string[] = []
  const files = scenarioFiles(only === undefined ? [INSTALL_ROOT, root] : [only])
  for (const file of files) {
    const own: DeclaredScenario[] = []
    try {
      await importScenarios(root, file, (scenario) => own.push(scenario))
      checkNames(own)
      declared.push(...own)
    } catch (error) {
      if (!namesOtherFiles(filters, file, files)) throw error
      broken.push(file)
      tellOnce(`${file} is broken, and is left out. npx zonefall list ${file} shows why.`)
    }
  }
  const { tested } = currentProject()
  for (const setup of only === undefined ? tested : []) {
    const hasTrials = declared.some(
      ({ info }) => setupOfId(info.id) === setup && asksAboutZoneLoss(info),
    )
    // The broken file may be the one that declares the trials, with options of its own.
    const isBroken = broken.some((file) => setupOfId(fileStem(file)) === setup)
    const file = hasTrials || isBroken ? undefined : impliedFile(root, setup)
    if (file !== undefined) await importScenarios(root, file, (scenario) => declared.push(scenario))
  }
  checkNames(declared)
  for (const note of new Set(declared.flatMap(({ notes }) => notes))) console.error(`note: ${note}`)
  for (const note of unreadFiles(root)) tellOnce(note)
  const isOwn = (info: ScenarioInfo): boolean =>
    root === INSTALL_ROOT ||
    existsSync(join(root, info.file)) ||
    (tested.includes(setupOfId(info.id)) && asksAboutZoneLoss(info))
  return withOnly(declared.map(({ info }) => (isOwn(info) ? info : { ...info, isSample: true })))
}

/** As in vitest, `only` skips the other scenarios of its own file. */
function withOnly(all: readonly ScenarioInfo[]): ScenarioInfo[] {
  const files = new Set(all.filter(({ options }) => options.only).map(({ file }) => file))
  const skip = 'another scenario of its file is marked with only'
  return all.map((info) =>
    files.has(info.file) && !info.options.only
      ? { ...info, options: { skip, ...info.options } }
      : info,
  )
}

/** A scenario's name within its file. It is short and simple because people type it. */
const NAME = /^(?=.{1,40}$)[a-z0-9]+(-[a-z0-9]+)*$/

function checkNames(scenarios: readonly DeclaredScenario[]): void {
  const byFolder = new Map<string, string>()
  for (const { info } of scenarios) {
    const { id, file, title } = info
    const name = id.slice(fileStem(file).length + 1)
    if (!NAME.test(name)) {
      throw new PreflightError(`${file}: a scenario can't have the name "${name}".`, {
        hint: "Use lower-case words with dashes, 40 characters at most: scenario('cordon', { title: '…', … }, …).",
      })
    }
    if (title.trim() === '') {
      throw new PreflightError(`${file}: the scenario ${name} has no title.`, {
        hint: `Say in one sentence what it proves: scenario('${name}', { title: '…', … }, …).`,
      })
    }
    // A scenario's files are in a folder of this name.
    const folder = slug(id)
    const other = byFolder.get(folder)
    if (other !== undefined) {
      throw new PreflightError(
        other === id
          ? `${file}: two scenarios have the name ${name}.`
          : `${file}: the ids ${other} and ${id} differ only by a slash.`,
        { hint: 'Give one of them another name.' },
      )
    }
    byFolder.set(folder, id)
  }
}
