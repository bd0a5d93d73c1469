/** Turns files that are deployed together into a source, with the paths from which a run can take them. */
import { basename, dirname } from 'node:path'
import { isManifest } from '../../../cluster/manifests/manifests.ts'
import type { Repository } from '../../../cluster/manifests/repository/repository.ts'
import type { Source, SourcePath } from '../../../cluster/manifests/repository/source.ts'
import { distinct, type Group, type Piece } from './group-files.ts'
import { kustomizationFile } from './kustomization.ts'

export interface NamedPiece extends Piece {
  /** Whether the user named it or its folder. */
  readonly isNamed: boolean
  /** Set if it was rendered. */
  readonly source?: Source
}

/**
 * @param all the pieces of all groups, by their folder
 * @param named the paths that the user named
 */
export function sourceOfGroup(
  group: Group<NamedPiece>,
  all: ReadonlyMap<string, readonly Piece[]>,
  repository: Repository,
  named: readonly string[],
): Source {
  return { ...sourceOf(group, repository, named), paths: pathsOf(group, all, repository, named) }
}

/** A run reads all files of a folder, so a folder with alternatives is given file by file. */
function pathsOf(
  { pieces }: Group<NamedPiece>,
  all: ReadonlyMap<string, readonly Piece[]>,
  repository: Repository,
  named: readonly string[],
): SourcePath[] {
  const pathOf = (path: string, some: readonly NamedPiece[]): SourcePath => {
    const args = some[0]?.source?.args ?? [repository.nameOf(path)]
    return {
      args: args.length > 0 ? args : ['PATH'],
      objects: some.flatMap(({ objects }) => objects),
      isNamed: named.length > 1 && some.some(({ isNamed }) => isNamed),
    }
  }
  return [...Map.groupBy(pieces, ({ path }) => dirname(path))].flatMap(([folder, some]) => {
    const isPlain =
      kustomizationFile(folder) === undefined &&
      some.every(
        ({ path, source }) => !source && isManifest(basename(path)) && !named.includes(path),
      )
    return isPlain && some.length === all.get(folder)?.length
      ? [
          {
            ...pathOf(folder, some),
            isPlainFolder: true as const,
            hasSkippedFile: repository.hasSkippedFile(folder),
          },
        ]
      : some.map((piece) => pathOf(piece.path, [piece]))
  })
}

function sourceOf(
  { path, pieces, borrowed }: Group<NamedPiece>,
  repository: Repository,
  named: readonly string[],
): Source {
  const objects = distinct([...pieces.flatMap((piece) => piece.objects), ...borrowed])
  const [only] = pieces.length === 1 ? pieces : []
  if (only?.source) return { ...only.source, objects }
  const unapplied = pieces.flatMap(({ source }) => source?.unapplied ?? [])
  const noCommand = pieces.find(({ source }) => source?.noCommand)?.source?.noCommand
  const isNamed = pieces.every((piece) => piece.source ?? named.includes(piece.path))
  const args = pieces.map((piece) => piece.source?.args ?? [repository.nameOf(piece.path)])
  return {
    name: repository.nameOf(isNamed && only ? only.path : path),
    objects,
    ...(isNamed && {
      args: args
        .flatMap((some) => ['--manifests', ...(some.length > 0 ? some : ['PATH'])])
        .slice(1),
    }),
    ...(unapplied.length > 0 && { unapplied }),
    ...(noCommand !== undefined && { noCommand }),
  }
}
