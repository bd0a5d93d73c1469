import { dirname, join, sep } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { textsIn } from '../../../cluster/manifests/without-nulls.ts'
import { groupKindOf, textAt, valueAt } from '../../../base/std/fields.ts'
import { withMetadata } from './render-kustomization.ts'

/** The objects of one file, or of something that the user named and that was rendered. */
export interface Piece {
  /** Absolute. */
  readonly path: string
  readonly objects: readonly ManifestObject[]
}

export interface Group<T extends Piece> {
  /** The file or folder that sets it apart from the others. */
  readonly path: string
  readonly pieces: readonly T[]
  /** Objects of shared folders to which the pieces refer, and the Jobs there that name their Services. */
  readonly borrowed: readonly ManifestObject[]
}

const WITHOUT_NAMESPACE = new Set(['Namespace', 'Node', 'PersistentVolume', 'StorageClass'])
const BORROWED = new Set(['ConfigMap', 'PersistentVolume', 'PersistentVolumeClaim', 'StorageClass'])

export function identityOf({ object }: ManifestObject): string {
  const { namespace = '', name } = object.metadata
  const isGlobal = WITHOUT_NAMESPACE.has(object.kind ?? '')
  return `${groupKindOf(object)} ${isGlobal ? '' : namespace}/${name}`
}

export function distinct(objects: readonly ManifestObject[]): ManifestObject[] {
  return [...Map.groupBy(objects, identityOf).values()].flatMap((same) => same.slice(0, 1))
}

/**
 * Gives objects without a namespace the only one that their folder names. Otherwise they get
 * `default`, but named pieces get the only one that all named pieces have.
 */
export function withNamespaces<T extends Piece & { readonly isNamed: boolean }>(
  pieces: readonly T[],
  given?: string,
): T[] {
  const onlyOf = (some: readonly Piece[]): string | undefined => {
    const [only, ...others] = new Set(
      some.flatMap(({ objects }) =>
        objects.flatMap(({ object }) => object.metadata.namespace || []),
      ),
    )
    return others.length === 0 ? only : undefined
  }
  const ofNamed = onlyOf(pieces.filter(({ isNamed }) => isNamed))
  return [...Map.groupBy(pieces, ({ path }) => dirname(path)).values()].flatMap((some) => {
    const fallback = some.some(({ isNamed }) => isNamed) ? ofNamed : undefined
    const namespace = given ?? onlyOf(some) ?? fallback ?? 'default'
    const place = (one: ManifestObject): ManifestObject =>
      one.object.metadata.namespace ? one : withMetadata(one, { namespace })
    return some.map((piece) => ({ ...piece, objects: piece.objects.map(place) }))
  })
}

/**
 * Joins files as `kubectl apply --recursive` would. Files or folders that define the same object
 * are alternatives, such as `staging` and `production`, and each becomes a group of its own.
 */
export function groupFiles<T extends Piece>(pieces: readonly T[]): Group<T>[] {
  return pieces.length === 0 ? [] : split(sep, pieces, [])
}

/**
 * Nodes turn the exported files beside them into the snapshot of a cluster. It borrows what it lacks
 * from the other files, because tools such as kubectl-neat remove the signs of an export.
 */
export function snapshotsAmong<T extends Piece>(pieces: readonly T[]): Group<T>[] {
  const hasNodes = ({ objects }: T): boolean => objects.some(isNode)
  if (!pieces.some(hasNodes)) return []
  const isExport = ({ objects }: T): boolean =>
    objects.some(
      (one) => isNode(one) || valueAt(one.object, 'spec.nodeName') || one.object.metadata.uid,
    )
  const others = pieces.flatMap((piece) => (isExport(piece) ? [] : piece.objects))
  return groupFiles(pieces.filter(isExport))
    .filter((group) => group.pieces.some(hasNodes))
    .map((group) => {
      const names = [...group.pieces.flatMap(({ objects }) => objects), ...others]
        .filter(({ object }) => /^(Pod|PersistentVolume)$/.test(object.kind ?? ''))
        .map(({ object }) => textAt(object, 'spec.claimRef.name') ?? object.metadata.name)
      // A StatefulSet without a pod or a volume is not deployed there.
      const isThere = ({ object: { kind, metadata } }: ManifestObject): boolean =>
        kind !== 'StatefulSet' ||
        names.some((name) => `-${name}`.replace(/-\d+$/, '').endsWith(`-${metadata.name}`))
      return { ...group, borrowed: others.filter(isThere) }
    })
}

function isNode({ object }: ManifestObject): boolean {
  return object.kind === 'Node' && object.apiVersion === 'v1'
}

type Shared = ReadonlyMap<string, readonly ManifestObject[]>

function split<T extends Piece>(
  folder: string,
  pieces: readonly T[],
  outer: readonly Shared[],
): Group<T>[] {
  const start = join(folder, sep).length
  const children = Map.groupBy(pieces, ({ path }) =>
    join(folder, path.slice(start).split(sep)[0] ?? ''),
  )
  const isFile = (child: string): boolean =>
    children.get(child)?.every(({ path }) => path === child) === true
  const { rivals, divided } = conflictsOf(children, isFile)
  const hasRivalFiles = [...rivals].some(isFile)
  const others = [...children].filter(([child]) => !rivals.has(child) && !divided.has(child))
  const common = others.flatMap(([, some]) => some)
  const shared = [byName(common), ...outer]
  const groupOf = (path: string, some: readonly T[]): Group<T> => ({
    path,
    pieces: some,
    borrowed: borrow(some, shared),
  })
  // The other files of a folder belong to each of its alternative files.
  const beside = new Set(
    hasRivalFiles ? others.flatMap(([child, some]) => (isFile(child) ? some : [])) : [],
  )
  const rest = common.filter((piece) => !beside.has(piece))
  const [only] = children.size === 1 ? children.keys() : []
  if (only !== undefined && only !== folder && !isFile(only)) return split(only, pieces, outer)
  return [
    ...(rest.length === 0 ? [] : [groupOf(folder, rest)]),
    ...[...children].flatMap(([child, some]) => {
      if (!rivals.has(child) && !divided.has(child)) return []
      return isFile(child) ? [groupOf(child, [...some, ...beside])] : split(child, some, shared)
    }),
  ]
}

/** `rivals` define an object that another child defines, too. `divided` folders have rivals in them. */
function conflictsOf(
  children: ReadonlyMap<string, readonly Piece[]>,
  isFile: (child: string) => boolean,
): { rivals: Set<string>; divided: Set<string> } {
  const [rivals, divided] = [new Set<string>(), new Set<string>()]
  const all = [...children].flatMap(([child, pieces]) =>
    pieces.flatMap(({ path, objects }) => objects.map((one) => ({ child, path, one }))),
  )
  for (const same of Map.groupBy(all, ({ one }) => identityOf(one)).values()) {
    const [first] = same
    if (!first || same.length === 1 || first.one.object.kind === 'Namespace') continue
    const byChild = Map.groupBy(same, ({ child }) => child)
    for (const [child, some] of byChild)
      if (!isFile(child) && some.some(({ path }) => path !== some[0]?.path)) divided.add(child)
    // Files may repeat an object without a change.
    const isRepeat = same.every(
      ({ child, one }) => isFile(child) && isDeepStrictEqual(contentOf(one), contentOf(first.one)),
    )
    if (byChild.size > 1 && !isRepeat) for (const child of byChild.keys()) rivals.add(child)
  }
  return { rivals, divided }
}

/** What two exports of an unchanged object have in common. Only its Nodes show that a snapshot is of another time. */
function contentOf(one: ManifestObject): object {
  const { name, labels, annotations } = one.object.metadata
  return isNode(one)
    ? one.object
    : { ...one.object, metadata: { name, labels, annotations }, status: {} }
}

/** The default StorageClass has the empty name, too. A Job is filed under each host that it may name. */
function byName(pieces: readonly Piece[]): Shared {
  const all = pieces.flatMap((piece) => piece.objects)
  const objects = all.filter(({ object }) => BORROWED.has(object.kind ?? ''))
  const defaults = objects.filter(
    ({ object }) =>
      object.metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true',
  )
  const index = Map.groupBy(objects, ({ object }) => object.metadata.name).set('', defaults)
  for (const job of all.filter(({ object }) => object.kind === 'Job')) {
    const words = textsIn(valueAt(job.object, 'spec.template.spec'))
      .join(' ')
      .split(/[^\w-]+/)
    for (const key of new Set(words.map((word) => hostKey(job, word))))
      index.set(key, [...(index.get(key) ?? []), job])
  }
  return index
}

function hostKey({ object: { metadata } }: ManifestObject, host = metadata.name): string {
  return `host ${metadata.namespace}/${host}`
}

function borrow(pieces: readonly Piece[], shared: readonly Shared[]): ManifestObject[] {
  const own = pieces.flatMap(({ objects }) => objects)
  const known = new Set(own.map(identityOf))
  const hosts = own.filter(({ object }) => object.kind === 'Service').map((one) => hostKey(one))
  const names = new Set(['', ...hosts, ...own.flatMap(({ object }) => textsIn(object))])
  const borrowed: ManifestObject[] = []
  for (const name of names) {
    for (const one of shared.flatMap((index) => index.get(name) ?? [])) {
      if (known.has(identityOf(one))) continue
      known.add(identityOf(one))
      borrowed.push(one)
      for (const text of textsIn(one.object)) names.add(text)
    }
  }
  return borrowed
}
