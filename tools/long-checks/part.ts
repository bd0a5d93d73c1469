import { shellWord } from '../../lib/base/std/shell-word.ts'
import type { CheckStep } from '../check/steps.ts'

/** One command of a long check. It passes or fails as a whole. */
export interface Part extends Pick<CheckStep, 'name' | 'command' | 'counts' | 'env'> {
  /** An estimate for an idle machine with two cores. */
  readonly minutes: number
}

export function totalMinutes(parts: readonly Part[]): number {
  return parts.reduce((sum, { minutes }) => sum + minutes, 0)
}

/** A part's own limit leaves room for a slower machine, and for building the images that it needs. */
export function limitMinutesOf({ minutes }: Part): number {
  return 2 * minutes + 30
}

/** Each part with its estimate, its limit and its command. */
export function partLines(parts: readonly Part[]): string[] {
  return [
    ...parts.flatMap((part) => {
      const env = Object.entries(part.env ?? {}).map(([name, value]) => `${name}=${value}`)
      return [
        `${part.name}: about ${part.minutes} min, at most ${limitMinutesOf(part)}`,
        `    ${[...env, ...part.command.map((word) => shellWord(word))].join(' ')}`,
      ]
    }),
    `These parts take about ${totalMinutes(parts)} minutes.`,
  ]
}

/** The pattern for one test. Before its title there may only be the name of a group. */
export function titled(title: string): string {
  return `(^| )${title.replaceAll(/[^\w/-]/g, String.raw`\$&`)}$`
}
