import type { LeftOut, LeftOutKind } from '../../cluster/manifests/repository/source.ts'
import { cleanLine } from '../../base/std/text.ts'
import { firstFew } from '../../base/std/list-of.ts'
import { paragraph } from '../risk-text.ts'
import { isBroken, type Survey } from './survey-result.ts'

const MOST_LISTED = 5

/** The kinds that are only listed by their paths, unless all is asked for. */
const TITLES: readonly (readonly [readonly LeftOutKind[], string])[] = [
  [['encrypted', 'secret'], 'Encrypted'],
  [
    ['external'],
    'Files of other tools, templates, and files with remote parts, plugins or links out of the repository',
  ],
  [['unused'], 'In no kustomization'],
  [
    ['release'],
    'Charts and folders from elsewhere that are not known as databases, but may contain one',
  ],
]

/** What a survey of files did not read, with the broken files first. */
export function leftOutText({ leftOut }: Survey, verbose: boolean): string[] {
  const inFull = ({ reason, hint }: LeftOut): string[] => [
    ...item(reason),
    ...(hint === undefined ? [] : [`    → ${cleanLine(hint)}`]),
  ]
  const broken = leftOut.filter(isBroken)
  const ofKinds = (kinds: readonly LeftOutKind[]): LeftOut[] =>
    leftOut.filter(({ kind }) => kinds.includes(kind))
  if (verbose) return [...broken, ...TITLES.flatMap(([kinds]) => ofKinds(kinds))].flatMap(inFull)
  return [
    ...broken.slice(0, MOST_LISTED).flatMap(inFull),
    ...more(broken.length - MOST_LISTED, '  '),
    ...TITLES.flatMap(([kinds, title]) => {
      const some = ofKinds(kinds)
      if (some.length <= 2 && !kinds.includes('release')) return some.flatMap(inFull)
      const paths = [...new Set(some.map(({ path, chart }) => chart ?? path))]
      return paths.length === 0 ? [] : item(`${title}: ${firstFew(paths, MOST_LISTED)}`)
    }),
  ]
}

/** The variables in databases for which the repository has no value. */
export function variablesText({ variables }: Survey, verbose: boolean): string[] {
  const groups = [
    ...Map.groupBy(variables, ({ name, assumed }) =>
      assumed === null
        ? `\${${name}} has no value`
        : `\${${name}} is assumed to be ${assumed || 'empty'}, its default`,
    ),
  ]
  const most = verbose ? Infinity : MOST_LISTED
  return [
    ...groups
      .slice(0, most)
      .flatMap(([text, those]) =>
        item(
          `${text} (${firstFew([...new Set(those.map(({ origin }) => origin))], verbose ? Infinity : 2)})`,
        ),
      ),
    ...more(groups.length - most, '  '),
  ]
}

export function item(text: string): string[] {
  return paragraph(text, '  ').map((line, index) => (index === 0 ? line : `  ${line}`))
}

export function more(count: number, indent: string): string[] {
  return count > 0 ? [`${indent}… and ${count} more (--verbose)`] : []
}
