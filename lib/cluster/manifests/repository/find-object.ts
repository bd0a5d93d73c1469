import { existsSync, readFileSync, statSync } from 'node:fs'
import type { ManifestObject } from '../manifest-object.ts'
import { isReadable, Repository } from './repository.ts'

const MAX_BYTES = 2 ** 20

/** The files that define an object, in the repositories from which these manifests came. */
export function filesWithObject(
  { kind, name }: { readonly kind: string; readonly name: string },
  manifests: readonly ManifestObject[],
): string[] {
  // An origin has a path, alone or in the command that rendered it.
  const sources = new Set(manifests.map(({ origin }) => origin.replace(/( \(.*\))?:\d+$/, '')))
  const paths = [...sources].flatMap(
    (source) => [source, source.split(' ').slice(2).join(' ')].find(existsSync) ?? [],
  )
  const repository = new Repository(paths, { tell: () => undefined })
  return repository.roots
    .flatMap((root) => repository.walk(root))
    .filter((file) => isReadable(file) && statSync(file).size < MAX_BYTES)
    .filter((file) => readFileSync(file, 'utf8').includes(name))
    .filter((file) =>
      repository
        .peek(file)
        .objects.some(({ object }) => object.kind === kind && object.metadata.name === name),
    )
    .map((file) => repository.nameOf(file))
}
