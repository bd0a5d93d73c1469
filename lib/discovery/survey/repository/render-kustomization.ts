import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { readYaml } from '../../../cluster/kube/yaml/read-yaml.ts'
import { addShare, type ReadingBudget } from '../../../cluster/kube/yaml/reading-budget.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import { shellWord } from '../../../base/std/shell-word.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { parseManifests } from '../../../cluster/manifests/manifests.ts'
import { renderKustomization } from '../../../cluster/manifests/read/kustomize.ts'
import { listAt, textAt, textsAt, valueAt } from '../../../base/std/fields.ts'
import { type Kustomization, withIncluded } from './kustomization.ts'
import { isWithin, type Repository } from '../../../cluster/manifests/repository/repository.ts'
import type { Scratch } from '../../../cluster/manifests/repository/scratch.ts'
import { invalid, type Source } from '../../../cluster/manifests/repository/source.ts'

/** Carries the file and the line of an object through kustomize. */
const ORIGIN = 'zonefall.io/origin'

/** The fields of a kustomization whose result is clear without kustomize. */
const PLAIN_FIELDS = new Set([
  'apiVersion',
  'kind',
  'metadata',
  'namespace',
  'resources',
  'components',
])

/**
 * Renders kustomizations from a copy, which has only what `Kustomization` resolved. So kustomize
 * fetches nothing and reads nothing outside the repository, and its load restrictor has no objection.
 */
export class KustomizationRenderer {
  readonly #repository: Repository
  readonly #scratch: Scratch
  readonly #matters: (one: ManifestObject) => boolean
  readonly #copies = new Map<Kustomization, string>()
  readonly #lenientCopies = new Map<Kustomization, string>()

  /** @param matters a kustomization without such an object is not worth a call of kustomize */
  constructor(repository: Repository, scratch: Scratch, matters: (one: ManifestObject) => boolean) {
    this.#repository = repository
    this.#scratch = scratch
    this.#matters = matters
  }

  async render(top: Kustomization): Promise<Source> {
    const name = this.#repository.nameOf(top.folder)
    const all = withIncluded(top)
    const objects = this.#unpatched(top)
    const matters = objects.some(this.#matters)
    const gaps = all.flatMap((one) => one.gaps).filter(({ isResource }) => isResource || matters)
    for (const { isResource: _, ...gap } of gaps) this.#repository.leaveOut(gap)
    const broken = all
      .flatMap(({ resources }) => [...resources.values()])
      .flatMap((file) => this.#repository.read(file).leftOut ?? [])
    const flaw = [...gaps, ...broken].find(({ kind }) => kind === 'invalid')
    const lack = gaps.find(({ isResource }) => !isResource) ?? flaw
    const isRestricted = all.some(({ folder, resources, inputs }) =>
      [...resources.values(), ...inputs.values()].some((file) => !isWithin(file, folder)),
    )
    const flag = isRestricted ? '--load-restrictor LoadRestrictionsNone ' : ''
    const command = `kubectl kustomize ${flag}${shellWord(name)}`
    const source = {
      name,
      objects,
      ...(!isRestricted && { args: [name] }),
      ...(lack && {
        unapplied: [
          { path: lack.path, reason: `A part of its kustomization was left out. ${lack.reason}` },
        ],
      }),
      ...(flaw && { noCommand: `Its kustomization is broken. ${flaw.reason}` }),
    }
    if (all.every(isPlain) && !hasRepeats(objects))
      return { ...source, ...(isRestricted && { command }) }
    if (!matters) return source
    try {
      // A component that nothing uses lacks the objects that it would patch.
      const isIncomplete =
        top.fields['kind'] === 'Component' ||
        broken.length > 0 ||
        gaps.some(({ isResource }) => isResource)
      const text = await renderKustomization(this.#copy(top, isIncomplete), name)
      return {
        ...source,
        command,
        objects: parseManifests(text, command).map((one) => restore(one, top)),
      }
    } catch (error) {
      if (!(error instanceof PreflightError)) throw error
      const message = this.#withOwnNames(error.message)
      const remote = gaps.find(({ kind }) => kind === 'external')
      const hint = remote
        ? `The cause may be a part that was left out. ${remote.reason}`
        : `${command} | npx zonefall survey -f -`
      this.#repository.leaveOut(invalid(name, new PreflightError(message, { hint })))
      return {
        name,
        objects,
        isGuess: true,
        unapplied: [{ path: name, reason: `${name} could not be rendered.` }],
      }
    }
  }

  /** The objects of a kustomization with its namespace, but without its other changes. */
  #unpatched(
    one: Kustomization,
    seen = new Map<Kustomization, ManifestObject[]>(),
  ): ManifestObject[] {
    const known = seen.get(one)
    if (known) return known
    const namespace = textAt(one.fields, 'namespace')
    const keys = [...textsAt(one.fields, 'resources'), ...textsAt(one.fields, 'components')]
    const objects = keys
      .flatMap((key) => {
        const [inner, file] = [one.folders.get(key), one.resources.get(key)]
        if (inner) return this.#unpatched(inner, seen)
        return file === undefined ? [] : this.#repository.read(file).objects
      })
      .map((item) => (namespace === undefined ? item : withMetadata(item, { namespace })))
    seen.set(one, objects)
    return objects
  }

  /** @param isLenient lets patches find nothing, because their objects may have been left out */
  #copy(one: Kustomization, isLenient: boolean): string {
    const copies = isLenient ? this.#lenientCopies : this.#copies
    const known = copies.get(one)
    if (known !== undefined) return known
    const folder = this.#scratch.newPath()
    mkdirSync(folder)
    copies.set(one, folder)
    for (const [key, file] of one.inputs) copyFileSync(file, join(folder, key))
    const pathOf = (key: string): string[] => {
      const [inner, file = ''] = [one.folders.get(key), one.resources.get(key)]
      if (inner) return [relative(folder, this.#copy(inner, isLenient))]
      const { objects } = this.#repository.read(file)
      writeFileSync(join(folder, key), objects.map((item) => `---\n${marked(item)}\n`).join(''))
      return objects.length === 0 ? [] : [key]
    }
    const fields = {
      ...one.fields,
      ...(isLenient && withTargets(one, this.#repository.budget)),
      resources: textsAt(one.fields, 'resources').flatMap(pathOf),
      components: textsAt(one.fields, 'components').flatMap(pathOf),
    }
    writeFileSync(join(folder, 'kustomization.yaml'), JSON.stringify(fields))
    return folder
  }

  /** Puts the user's paths in place of those of the copy. */
  #withOwnNames(message: string): string {
    const names = new Map(
      [...this.#copies, ...this.#lenientCopies].map(([{ folder }, copy]) => [
        copy,
        this.#repository.nameOf(folder),
      ]),
    )
    const copies = new RegExp(`${RegExp.escape(this.#scratch.folder)}/\\d+`, 'g')
    // Kustomize repeats the path at each level, and names the cause last.
    return message
      .replaceAll(copies, (copy) => names.get(copy) ?? copy)
      .replace(/accumulating (resources|components): .*(?=recursed accumulation)/s, '')
  }
}

/** Kustomize fails if a patch finds no object, unless the patch has a `target`. So each gets one. */
function withTargets({ fields, inputs, name }: Kustomization, budget: ReadingBudget): object {
  const targeted = (entry: string): object[] => {
    const file = inputs.get(entry)
    const text = file === undefined ? entry : readFileSync(file, 'utf8')
    addShare(budget, text.length)
    return readYaml(text, name, undefined, budget).map(({ value }) => {
      const [kind, own] = [textAt(value, 'kind'), textAt(value, 'metadata.name')]
      const target = { kind, name: own, namespace: textAt(value, 'metadata.namespace') }
      return { patch: JSON.stringify(value), ...(own !== undefined && { target }) }
    })
  }
  const patches = listAt(fields, 'patches').flatMap((one) =>
    valueAt(one, 'target') || valueAt(one, 'options')
      ? [one]
      : targeted(textAt(one, 'path') ?? textAt(one, 'patch') ?? ''),
  )
  const older = textsAt(fields, 'patchesStrategicMerge').flatMap(targeted)
  return { patchesStrategicMerge: [], patches: [...older, ...patches] }
}

function isPlain({ fields }: Kustomization): boolean {
  // The namespace of a component also applies to the objects of the kustomization that uses it.
  if (fields['kind'] === 'Component' && fields['namespace'] !== undefined) return false
  return Object.entries(fields).every(
    ([key, value]) =>
      PLAIN_FIELDS.has(key) || value === undefined || (Array.isArray(value) && value.length === 0),
  )
}

/** Kustomize refuses these, and says why. */
function hasRepeats(objects: readonly ManifestObject[]): boolean {
  const keys = objects.map(({ object: { apiVersion, kind, metadata } }) =>
    [apiVersion, kind, metadata.namespace, metadata.name].join(' '),
  )
  return new Set(keys).size < keys.length
}

export function withMetadata<T extends ManifestObject>(one: T, metadata: object): T {
  return {
    ...one,
    object: { ...one.object, metadata: Object.assign({}, one.object.metadata, metadata) },
  }
}

function marked(one: ManifestObject): string {
  const annotations = { ...one.object.metadata.annotations, [ORIGIN]: one.origin }
  return JSON.stringify(withMetadata(one, { annotations }).object)
}

function restore(one: ManifestObject, top: Kustomization): ManifestObject {
  const { [ORIGIN]: origin = `${top.name}:1`, ...annotations } =
    one.object.metadata.annotations ?? {}
  return { ...withMetadata(one, { annotations }), origin }
}
