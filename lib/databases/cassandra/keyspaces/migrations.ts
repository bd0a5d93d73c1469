/** What the names and sections of schema files say about the order in which they run. */
import { basename, dirname } from 'node:path'

const VERSION = /^[vu]?(\d+(?:[._-]\d+)*)/i
const BY_NUMBERS = new Intl.Collator('en', { numeric: true })
const UNDO = /^u\d|[._-](down|undo|rollback|revert)\./i
/** A file with such a word may never run in production. */
const OPTIONAL =
  /(?<![a-z])(dev(elopment)?|local|test(ing|s)?|ci|qa|uat|stag(e|ing)|(pre|non)-?prod|sandbox|demo|teardown|clean-?up|reset)(?![a-z])/gi
/** The headings of sql-migrate, goose, dbmate, Play, MyBatis and Pillar. */
const HEADING =
  /^[ \t]*(?:--|\/\/|#)[ \t-]*(?:(?:\+(?:migrate|goose)[ \t]+|migrate:|!|\/\/[ \t]*@)(?:up|down|undo)s?\b|(?:up|down):[ \t]*$)/gim

export function withoutDownSections(text: string): string {
  const headings = ['up', ...(text.match(HEADING) ?? [])]
  return text
    .split(HEADING)
    .filter((_, at) => /up/i.test(headings[at] ?? ''))
    .join('\n--')
}

function versionOf(path: string): string {
  return VERSION.exec(basename(path))?.[1]?.replaceAll(/\D/g, '.') ?? ''
}

function byVersion(a: string, b: string): number {
  return BY_NUMBERS.compare(versionOf(a), versionOf(b))
}

function areOfOneSeries(a: string, b: string): boolean {
  return dirname(a) === dirname(b) && versionOf(a) !== '' && versionOf(b) !== ''
}

function mayUndo(path: string): boolean {
  return UNDO.test(basename(path))
}

/** Leaves out each file that undoes another of its number. Alone, `3_scale_down.cql` is a step forward. */
export function forwardInOrder<T extends { readonly path: string }>(files: readonly T[]): T[] {
  const numberOf = (path: string): string =>
    `${dirname(path)}/${versionOf(path).replaceAll(/\b0+(?=\d)/g, '')}`
  const forward = new Set(files.flatMap(({ path }) => (mayUndo(path) ? [] : numberOf(path))))
  const hasTwin = (undo: string): boolean => versionOf(undo) !== '' && forward.has(numberOf(undo))
  return files
    .filter(({ path }) => !mayUndo(path) || !hasTwin(path))
    .toSorted((a, b) => byVersion(a.path, b.path) || a.path.localeCompare(b.path, 'en'))
}

/** Whether whoever runs the earlier file goes on to run the later one. */
export function alwaysFollows(later: string, earlier: string): boolean {
  if (later === earlier) return true
  const wordsOf = (path: string): string[] => basename(path).match(OPTIONAL) ?? []
  return (
    areOfOneSeries(later, earlier) &&
    byVersion(later, earlier) > 0 &&
    !mayUndo(later) &&
    wordsOf(later).every((word) => wordsOf(earlier).includes(word))
  )
}
