import { hash } from 'node:crypto'
import { readdir, readFile, stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { PreflightError } from '../../base/model/errors.ts'
import { forNewObjects } from './read/exported.ts'
import { RENDERED } from './repository/source.ts'
import { isGitCrypt } from './read/encrypted.ts'
import { withoutHelmText } from './read/helm-output.ts'
import { removedApiOf } from './read/removed-api.ts'
import { findKustomization } from './read/kustomize.ts'
import { markIncomplete, renderWithoutSecretFiles } from './read/missing-secret-files.ts'
import { refuseLarge } from '../kube/yaml/limits.ts'
import { decode, readYaml } from '../kube/yaml/read-yaml.ts'
import { addShare, newReadingBudget, type ReadingBudget } from '../kube/yaml/reading-budget.ts'
import { addSecretsOf } from './read/secret-values.ts'
import { isRecord, recordAt } from '../../base/std/fields.ts'
import { isKubernetesOwn, TEXTS, withoutNulls } from './without-nulls.ts'
import type { ManifestObject } from './manifest-object.ts'
import { addPublicName } from '../../base/std/known-secrets.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { betweenCommands } from '../../base/std/command-state.ts'

const objectSchema = z.looseObject({
  apiVersion: z.string().min(1),
  kind: z.string().min(1),
  metadata: z.looseObject({ name: z.string().min(1), namespace: z.string().optional() }),
})

const listSchema = z.looseObject({ kind: z.string().endsWith('List'), items: z.array(z.unknown()) })

/**
 * A hook that `helm install` doesn't run, such as a chart's test. The others are part of the
 * deployment: they often make its Secrets or its schema.
 */
const otherHookSchema = z.object({
  'helm.sh/hook': z.string().refine((events) => !/\b(pre|post)-install\b/.test(events)),
})

const silently = (): void => undefined

const sourcesOfCopies = new Map<string, string>()
betweenCommands(() => sourcesOfCopies.clear())

/** Makes messages name the source of a temporary file or folder, which is gone when users read them. */
export function nameCopy(copy: string, source: string): void {
  sourcesOfCopies.set(copy, source)
}

export const nameOf = (path: string): string => sourcesOfCopies.get(path) ?? path

/**
 * Reads everything that `kubectl apply` accepts, with the same results: YAML or JSON, Helm's
 * rendered output, objects exported from a cluster. The path may be a file, a folder, whose files
 * are read in the order of their names, or a kustomization. Empty documents, hooks that
 * `helm install` doesn't run and objects that Kubernetes makes itself are left out.
 *
 * @param tell gets notices about things that are accepted but probably not meant
 * @throws PreflightError with the file and the line of the first error
 */
export async function loadManifests(
  path: string,
  tell: (notice: string) => void = silently,
): Promise<ManifestObject[]> {
  const objects = await readObjects(path, tell)
  refuseRemovedApis(objects)
  return forNewObjects(withoutRepeats(objects), (notice) => tell(`${nameOf(path)}: ${notice}`))
}

/** @throws PreflightError for objects that no cluster takes any more */
export function refuseRemovedApis(objects: readonly ManifestObject[]): void {
  const problems = objects.flatMap(({ object, origin }) => {
    const problem = removedApiOf(object)
    return problem === undefined ? [] : `${origin}: ${problem}`
  })
  if (problems.length > 0) throw new PreflightError(problems.join('\n'))
}

/** The objects of a path as they are written, with their status; see `loadManifests`. */
export async function readObjects(
  path: string,
  tell: (notice: string) => void = silently,
): Promise<ManifestObject[]> {
  const kustomization = await findKustomization(path)
  const objects: ManifestObject[] = []
  if (kustomization === undefined) {
    const files = await manifestFiles(path)
    const sizes = await Promise.all(
      files.map(async (file) => (await stat(file).catch(refuseUnreadable(file))).size),
    )
    refuseLarge(
      nameOf(path),
      sizes.reduce((sum, size) => sum + size, 0),
    )
    const budget = newReadingBudget()
    for (const file of files) {
      const bytes = await readFile(file).catch(refuseUnreadable(file))
      if (isGitCrypt(bytes)) {
        throw new PreflightError(`${nameOf(file)} is encrypted with git-crypt.`, {
          hint: 'Run git-crypt unlock, or name the other files and a Secret with values for the test.',
        })
      }
      objects.push(
        ...parseManifests(decode(bytes, nameOf(file), tell), nameOf(file), tell, { budget }),
      )
    }
  } else {
    const text = await renderWithoutSecretFiles(kustomization)
    objects.push(...parseManifests(text, RENDERED + kustomization, tell).map(markIncomplete))
  }
  if (objects.length === 0) throw noObjectIn(nameOf(path))
  return objects
}

export function noObjectIn(path: string): PreflightError {
  // A name such as . would run into the full stop.
  const name = path.endsWith('.') ? resolve(path) : path
  return new PreflightError(`There is no Kubernetes object in ${name}.`)
}

/** @throws PreflightError for two objects with the same name that differ */
export function withoutRepeats(objects: readonly ManifestObject[]): ManifestObject[] {
  const seen = new Map<string, ManifestObject>()
  for (const item of objects) {
    const { kind, metadata } = item.object
    const key = `${kind} ${metadata.namespace ?? ''}/${metadata.name}`
    const other = seen.get(key)
    if (other !== undefined && !isDeepStrictEqual(other.object, item.object)) {
      throw new PreflightError(
        `${item.origin}: ${kind} ${metadata.name} is already in ${other.origin}.`,
      )
    }
    if (other === undefined) seen.set(key, item)
  }
  return [...seen.values()]
}

interface ParseOptions {
  /** The parts of a document that count. The rest is skipped, whatever it is. */
  readonly select?: (document: unknown) => unknown[]
  /** Pass the same one for files that are read together. */
  readonly budget?: ReadingBudget
}

/** Reads the objects in the text of one file; see `loadManifests`. */
export function parseManifests(
  text: string,
  file: string,
  tell: (notice: string) => void = silently,
  { select = (document) => [document], budget = newReadingBudget() }: ParseOptions = {},
): ManifestObject[] {
  addShare(budget, text.length)
  addPublicName(file)
  try {
    return readYaml(withoutHelmText(text), file, tell, budget).flatMap(({ value, lineOf }) =>
      select(value).flatMap((one) => objectsOf(one, (part) => `${file}:${lineOf(part)}`)),
    )
  } catch (error) {
    if (!(error instanceof PreflightError) || error.hint !== undefined) throw error
    const hint = HINTS.find(([form]) => form.test(text))?.[1]
    throw hint === undefined ? error : new PreflightError(error.message, { hint })
  }
}

const NAME_HINT =
  'Give it a metadata.name, indented below metadata. Other objects can’t refer to a name that is generated.'
const MAP_HINT = 'Write name: NAME below it, indented and with a space after the colon.'
const VALUES_HINT = 'If these are the values of a Helm chart, use -f CHART --values FILE.'
const HELM_HINT =
  'If this is part of a Helm chart, give -f the folder with its Chart.yaml, or the output of helm template.'

const QUOTES_HINT =
  'Put it in quotes: without them, no, on and y are true or false, and 1e3 is a number.'

/** Advice for common errors in files, by a pattern that finds them in the text. */
const HINTS: readonly (readonly [RegExp, string])[] = [
  [/\{\{[^{\n]*\}\}/, HELM_HINT],
  [
    /[{[][^\n"'{[]{0,200}\$\{\w/,
    'Put a variable such as ${NAME} in quotes, or substitute it first.',
  ],
  [/\u{A0}/u, 'It has no-break spaces, as texts from web pages do. Replace them by plain ones.'],
  [/^```/m, 'Leave out the lines with ```, which are of the page that it was copied from.'],
]

function objectsOf(value: unknown, originOf: (part: unknown) => string): ManifestObject[] {
  const list = listSchema.safeParse(value)
  if (list.success) {
    const { apiVersion, kind, items } = list.data
    // The API names the kind only once, as in StatefulSetList.
    for (const item of kind === 'List' ? [] : items) {
      if (isRecord(item) && !('kind' in item) && !('apiVersion' in item))
        Object.assign(item, { apiVersion, kind: kind.replace(/List$/, '') })
    }
    return items.flatMap((item) => objectsOf(item, originOf))
  }
  const origin = originOf(value)
  if (Array.isArray(value)) {
    throw new PreflightError(`${origin}: this is an array, and not a Kubernetes object.`, {
      hint: 'Put the objects under items, in an object with apiVersion: v1 and kind: List.',
    })
  }
  const parsed = objectSchema.safeParse(withJobName(withoutNulls(value)), { reportInput: true })
  if (!parsed.success) throw noObjectError(origin, parsed.error.issues)
  addSecretsOf(parsed.data)
  if (otherHookSchema.safeParse(parsed.data.metadata['annotations']).success) return []
  const noText = findNoText(parsed.data)
  if (noText) {
    const { kind, metadata } = parsed.data
    const isPrivate = kind === 'Secret'
    throw new PreflightError(
      `${origin}: ${kind} ${metadata.name}: ${noText.path} must be a string, but is ${isPrivate ? `a ${typeof noText.value}` : noText.value}.`,
      { hint: QUOTES_HINT },
    )
  }
  // The schema has checked everything that the type requires. The API server checks the rest.
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  return [{ object: parsed.data as ManifestObject['object'], origin }]
}

function noObjectError(origin: string, issues: readonly z.core.$ZodIssue[]): PreflightError {
  const missing = issues.filter(({ input, path }) => (input ?? '') === '' || path.length === 0)
  const names = (missing.length > 0 ? missing : issues).map(({ path }) => path.join('.'))
  if (missing.length === 0) {
    return names.includes('metadata')
      ? new PreflightError(`${origin}: metadata must be a map.`, { hint: MAP_HINT })
      : new PreflightError(`${origin}: ${names.join(', ')} must be a string.`, {
          hint: QUOTES_HINT,
        })
  }
  const mayBeValues = names.includes('apiVersion') && names.includes('kind')
  const otherHint = mayBeValues ? VALUES_HINT : HELM_HINT
  return new PreflightError(
    `${origin}: this is not a Kubernetes object: ${names.join(', ') || 'an object'} is missing.`,
    { hint: names.every((name) => name.startsWith('metadata')) ? NAME_HINT : otherHint },
  )
}

/** A hook of Argo CD often has a generated name. It may make the schema, and nothing refers to it. */
function withJobName(value: unknown): unknown {
  if (!isRecord(value) || value['kind'] !== 'Job') return value
  const { generateName, ...metadata } = recordAt(value, 'metadata')
  if (typeof generateName !== 'string' || 'name' in metadata) return value
  // As in Kubernetes, the name has at most 63 characters.
  const name = generateName.slice(0, 58) + hash('sha256', JSON.stringify(value)).slice(0, 5)
  return { ...value, metadata: { ...metadata, name } }
}

/** The files of the Node project in which zonefall is installed. */
const PROJECT_FILE = /^((package(-lock)?|tsconfig)\.json|pnpm-(lock|workspace)\.yaml)$/

export const isManifest = (name: string): boolean =>
  /\.(ya?ml|json)$/i.test(name) && !PROJECT_FILE.test(name)

/** Turns an error of the file system into a refusal that names the path. */
function refuseUnreadable(path: string): (cause: unknown) => never {
  return (cause) => {
    throw new PreflightError(`The manifests ${path} can't be read.`, { cause })
  }
}

async function manifestFiles(path: string): Promise<string[]> {
  if (!(await stat(path).catch(refuseUnreadable(path))).isDirectory()) return [path]
  const entries = await readdir(path, { withFileTypes: true }).catch(refuseUnreadable(path))
  if (entries.some(({ name }) => name === 'Chart.yaml')) {
    throw new PreflightError(`${path} is a Helm chart, which has to be rendered first.`, {
      hint: `helm template NAME ${shellWord(path)} > rendered.yaml`,
    })
  }
  const names = entries.filter((entry) => !entry.isDirectory() && isManifest(entry.name))
  if (names.length === 0) {
    const folders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name)
    throw new PreflightError(`There is no .yaml, .yml or .json file in ${path}.`, {
      hint:
        folders.length === 0
          ? 'Name a file, or the folder with the manifests.'
          : `Subfolders are not read. Name one of them: ${folders.toSorted().join(', ')}`,
    })
  }
  return names.map(({ name }) => join(path, name)).toSorted()
}

/** Fields of a container that are lists of texts. */
const LISTS = new Set(['args', 'command'])

/** A field that has another value where Kubernetes accepts only a text. */
interface NoText {
  /** The path, such as `spec.template.spec.containers.0.env.2.value`. */
  readonly path: string
  readonly value: number | boolean
}

/**
 * Finds the first number, true or false in a place where the API server accepts only texts: `value:
 * 9042` of a variable, `enabled: yes` in a ConfigMap. The server would refuse the object.
 */
function findNoText(object: unknown): NoText | undefined {
  if (!isRecord(object) || !isKubernetesOwn(object['apiVersion'])) return undefined
  return search(object, [])
}

function search(value: unknown, path: readonly string[]): NoText | undefined {
  if (typeof value === 'number' || typeof value === 'boolean') {
    return isForText(path) ? { path: path.join('.'), value } : undefined
  }
  if (typeof value !== 'object' || value === null) return undefined
  for (const [key, item] of Object.entries(value)) {
    const found = search(item, [...path, key])
    if (found) return found
  }
  return undefined
}

function isForText(path: readonly string[]): boolean {
  const [list, , field] = path.slice(-3)
  const within = path.at(-2) ?? ''
  // The parameters of devices, which are deeper in the object, may have any type.
  if (within === 'parameters') return path.length === 2
  return TEXTS.has(within) || LISTS.has(within) || (list === 'env' && field === 'value')
}
