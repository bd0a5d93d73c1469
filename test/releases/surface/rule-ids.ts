import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The ids in the generated page of the rules. Users name them in `accept-…` annotations. */
export function rulesOf(root: string): string[] {
  // Releases up to 0.5.0 have the page directly in that folder.
  const [page] = globSync('docs/**/rules.md', { cwd: root })
  const text = page === undefined ? '' : readFileSync(join(root, page), 'utf8')
  // An id begins a row or an item, or stands in a line that lists only ids.
  const places = text.match(/^[-|] `[a-z\d-]+`|^(?:`[a-z\d-]+`[,.] ?)+$/gm) ?? []
  return places.flatMap((place) => [...place.matchAll(/`(.+?)`/g)].map(([, id]) => `rule ${id}`))
}

/** The ids of the risks and causes that trials raise. No command lists them, so they come from the source. */
export function risksOf(root: string): string[] {
  const sources = sourcesOf(root, 'lib/**/{databases,model,recognition,results,scenario}/**/*.ts')
  return sources.flatMap((text) =>
    [...text.matchAll(/\bid: '([a-z]+(?:-[a-z\d]+)+)'/g)].map(([, id]) => `risk ${id}`),
  )
}

/** Every word that could be such an id, however the source is arranged. A lost id is not among them. */
export function possibleRisksOf(root: string): string[] {
  return sourcesOf(root, '{lib,fixtures}/**/*.ts').flatMap((text) =>
    [...text.matchAll(/'([a-z]+(?:-[a-z\d]+)+)'/g)].map(([, id]) => `risk ${id}`),
  )
}

function sourcesOf(root: string, pattern: string): string[] {
  return globSync(pattern, { cwd: root, exclude: ['**/*.test.ts', '**/testing/**'] }).map((file) =>
    readFileSync(join(root, file), 'utf8'),
  )
}
