import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

/** A text of the scheduler's source, or a form of texts with verbs like %v. */
export interface Wording {
  readonly text: string
  /** The source file, below `pkg/scheduler`. */
  readonly file: string
  /**
   * The part of the scheduling cycle that gives the text: PreFilter, Filter or PostFilter. `Error`
   * is for the form of the complete message.
   */
  readonly point: string
}

/** Wordings by the minor version that has them, such as `1.36`. */
export type WordingsByVersion = ReadonlyMap<string, readonly Wording[]>

/** The texts in the source of each supported version. A long test records them. */
export const RECORDED_WORDINGS = fileURLToPath(new URL('scheduler-wordings.tsv', import.meta.url))

/** Reads the table. Each line has the versions, the point, the file and the text of one wording. */
export function readWordings(): WordingsByVersion {
  const found = new Map<string, Wording[]>()
  for (const line of readFileSync(RECORDED_WORDINGS, 'utf8').trim().split('\n')) {
    const [versions = '', point = '', file = '', text = ''] = line.split('\t')
    for (const version of versions.split(' ')) {
      found.set(version, [...(found.get(version) ?? []), { text, file, point }])
    }
  }
  return found
}

/** The same table as text, sorted. */
export function wordingsTable(wordings: WordingsByVersion): string {
  const versions = new Map<string, Set<string>>()
  for (const [version, list] of wordings) {
    for (const { point, file, text } of list) {
      const line = [point, file, text].join('\t')
      versions.set(line, (versions.get(line) ?? new Set()).add(version))
    }
  }
  return [...versions]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([line, having]) => `${[...having].toSorted().join(' ')}\t${line}\n`)
    .join('')
}
