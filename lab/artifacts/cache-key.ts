import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

import type { Architecture } from '../../lib/base/model/architectures.ts'
import { ArtifactError } from './artifact-error.ts'
import type { Recipe, RecipeName } from './recipe.ts'
import { TARGET } from './target.ts'

/** The repository's root: the folder that the paths in `sources` start from. */
export const REPOSITORY = dirname(dirname(dirname(fileURLToPath(import.meta.url))))

/** A package has no sources to hash. It has the `sourceKeys` of its checkout in this file. */
export const PACKED_KEYS = 'lab/artifacts/keys.json'

/**
 * The cache keys of recipes for an architecture, in hex. If two keys are equal, a build would do
 * the same work.
 */
export function cacheKeys(
  recipes: readonly Recipe[],
  architecture: Architecture = TARGET,
): Map<RecipeName, string> {
  const keyOf = (ofSources: string): string =>
    createHash('sha256')
      .update(JSON.stringify([ofSources, architecture]))
      .digest('hex')
      .slice(0, 16)
  return new Map(Array.from(sourceKeys(recipes), ([name, key]) => [name, keyOf(key)]))
}

/**
 * The digests of recipes' sources, parameters and inputs, which are the same for all architectures.
 * Tests, their helpers (`testing/`), and documentation beside sources are not part of them.
 */
export function sourceKeys(recipes: readonly Recipe[]): Map<RecipeName, string> {
  if (import.meta.filename.endsWith('.js')) {
    return new Map(JSON.parse(readFileSync(join(REPOSITORY, PACKED_KEYS), 'utf8')))
  }
  const byName = new Map(recipes.map((recipe) => [recipe.name, recipe]))
  const keys = new Map<RecipeName, string>()
  const keyOf = (name: RecipeName): string => {
    const known = keys.get(name)
    if (known !== undefined) return known
    const recipe = byName.get(name)
    if (recipe === undefined) throw new ArtifactError(`There is no recipe named ${name}.`)
    const hash = createHash('sha256')
    hash.update(JSON.stringify([recipe.name, recipe.parameters]))
    for (const source of [...recipe.sources].sort()) addTo(hash, source)
    for (const input of [...recipe.dependsOn].sort()) hash.update(`${input} ${keyOf(input)}\n`)
    const key = hash.digest('hex').slice(0, 16)
    keys.set(name, key)
    return key
  }
  for (const recipe of recipes) keyOf(recipe.name)
  return keys
}

function addTo(hash: ReturnType<typeof createHash>, source: string): void {
  const path = join(REPOSITORY, source)
  const found = statSync(path, { throwIfNoEntry: false })
  if (found === undefined) throw new ArtifactError(`The lab's source ${source} is missing.`)
  if (found.isDirectory()) {
    for (const name of readdirSync(path).sort()) {
      if (!/\.(test\.ts|md)$|^testing$/.test(name)) addTo(hash, join(source, name))
    }
  } else {
    const content = readFileSync(path)
    // Only the owner's bit counts, because the others depend on the umask.
    const executable = found.mode & 0o100 ? 0o111 : 0
    hash.update(`${source.split(sep).join('/')} ${executable} ${content.length}\n`)
    hash.update(content)
  }
}
