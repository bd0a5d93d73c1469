import { existsSync } from 'node:fs'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { parseAllDocuments } from 'yaml'
import { z } from 'zod'
import { listedWords } from '../../base/std/name-list.ts'
import { CONFIG_FILE, CONFIG_FILES } from '../../base/model/choices.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { configTemplate } from '../../runner/config/template.ts'
import { type FileState, recordWritten, stateOf } from '../generated-files.ts'
import { INIT_FILES } from './steps.ts'
import { blankConfigs, shortConfig } from './project.ts'

const consentSchema = z.object({
  data: z.object({ clusterUid: z.string() }).catchall(z.string().catch('')),
})

/** Texts by the names of their files. */
export type Files = Readonly<Record<string, string>>

/** `--force`. Alone, it replaces only what nobody has edited. With names, it also replaces these files. */
export type Force = boolean | readonly string[]

/** Whether `--force` names this very file. */
export function isNamedBy(force: Force, name: string): boolean {
  return typeof force !== 'boolean' && force.some((given) => resolve(given) === resolve(name))
}

/**
 * Writes the files of `init`, and says which it has written and which it has left.
 *
 * @param ofCluster the consent and the roles. All or none are written, but an edited consent for this cluster stays
 * @param ofProject files that are left as they are if they are in the way
 * @returns the names of the written files
 * @throws PreflightError before it has written anything, if a file of `ofCluster` is in the way
 */
export async function writeFiles(
  ofCluster: Files,
  ofProject: Files,
  force: Force,
): Promise<string[]> {
  const all = { ...ofCluster, ...ofProject }
  // A new zonefall.config.ts would be read in its place, and switch its limits off.
  const [config] = CONFIG_FILES.filter((name) => existsSync(name))
  if (CONFIG_FILE in all && config !== undefined && config !== CONFIG_FILE) {
    console.log(`${config} exists already and was not changed; --print shows a new one.`)
    const { [CONFIG_FILE]: _config, ...others } = ofProject
    return writeFiles(ofCluster, others, force)
  }
  refuseOtherNames(force, Object.keys(all))
  const staying = new Map<string, FileState>()
  for (const [name, text] of Object.entries(all)) {
    if (isNamedBy(force, name) || (await fillsBlankConfig(name, text))) continue
    const state = name === CONFIG_FILE ? await stateOfConfig(text) : await stateOf(name, [text])
    // The roles only follow from the flags, so they need no --force.
    const mayReplace = force !== false || (name in ofCluster && name !== INIT_FILES.consent)
    if (state !== 'absent' && !(state === 'unedited' && mayReplace)) staying.set(name, state)
  }
  const consent = staying.get(INIT_FILES.consent)
  const lacking = consent && consent !== 'unedited' ? await lacksOf(ofCluster) : undefined
  refuseInTheWay(
    [...staying].filter(([name]) => name in ofCluster && !(lacking && name === INIT_FILES.consent)),
  )

  const written = Object.entries(all).filter(([name]) => !staying.has(name))
  for (const [name, text] of written) {
    try {
      await mkdir(dirname(name), { recursive: true })
      await writeFile(name, text)
      // Other texts are the same each time, or `--force` replaces them by their names.
      if (name in ofCluster || (name === CONFIG_FILE && text !== shortConfig())) {
        await recordWritten(name, text)
      }
    } catch (cause) {
      throw new PreflightError(`${resolve(name)} can't be written.`, { cause })
    }
  }
  for (const name of staying.keys()) {
    console.log(
      name === CONFIG_FILE
        ? `${configInUse()} exists already and was not changed; --print shows a new one.`
        : `${name} exists already and was not changed; --force ${name} replaces it.`,
    )
  }
  if (lacking?.length)
    console.log(
      `A new consent would also have these, so add what you allow: ${lacking.join('; ')}.`,
    )
  if (written.length > 0) console.log(`Wrote ${written.map(([name]) => name).join(', ')}.`)
  return written.map(([name]) => name)
}

/** The entries of the new consent that the file lacks; undefined unless both are for the same cluster. */
async function lacksOf({ [INIT_FILES.consent]: text = '' }: Files): Promise<string[] | undefined> {
  const [wanted, present] = [text, await readFile(INIT_FILES.consent, 'utf8')].map((one) =>
    parseAllDocuments(one)
      .flatMap((document) => consentSchema.safeParse(document.toJS()).data?.data ?? [])
      .at(0),
  )
  if (!wanted || wanted['clusterUid'] !== present?.['clusterUid']) return undefined
  const namesOf = (list = ''): string[] => listedWords(list).map(({ name }) => name)
  return Object.entries(wanted).flatMap(([key, list]) => {
    const names = namesOf(list).filter((name) => !namesOf(present?.[key]).includes(name))
    return names.length === 0 ? [] : `${key}: ${names.join(', ')}`
  })
}

/** The config file of a plain `init` has no setting, so nothing is lost if a cluster's replaces it. */
async function fillsBlankConfig(name: string, text: string): Promise<boolean> {
  if (name !== CONFIG_FILE || text === shortConfig()) return false
  return blankConfigs().includes(await readFile(name, 'utf8').catch(() => ''))
}

function configInUse(): string {
  return CONFIG_FILES.find((name) => existsSync(name)) ?? CONFIG_FILE
}

/** A config file in JavaScript counts too, because the new one would be read in its place. */
function stateOfConfig(text: string): Promise<FileState> {
  const name = configInUse()
  return stateOf(name, name === CONFIG_FILE ? [text, ...blankConfigs(), configTemplate()] : [])
}

function refuseOtherNames(force: Force, names: readonly string[]): void {
  if (typeof force === 'boolean') return
  const other = force.find((given) => !names.some((name) => isNamedBy([given], name)))
  if (other === undefined) return
  throw new PreflightError(`--force: with these options, init writes no ${other}.`, {
    hint: `It writes ${names.join(', ')}.`,
  })
}

function refuseInTheWay(files: readonly (readonly [string, FileState])[]): void {
  const edited = files.filter(([, state]) => state !== 'unedited').map(([name]) => name)
  if (edited.length > 0) {
    throw new PreflightError(
      `Nothing was written, because ${edited.join(', ')} may have your edits.`,
      {
        hint: `To lose them, add: --force ${edited.join(' ')}`,
      },
    )
  }
  if (files.length === 0) return
  throw new PreflightError(`There is a ${resolve(INIT_FILES.consent)} already.`, {
    hint: 'Add --force. It replaces only the files that nobody has edited.',
  })
}
