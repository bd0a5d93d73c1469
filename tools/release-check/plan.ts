import { shellWord } from '../../lib/base/std/shell-word.ts'
import type { Part, Parts } from './parts.ts'
import { roundsOf, totalMinutes } from './rotation.ts'

/** One call ends after this time, whatever is left to do. */
export const LIMIT_MINUTES = 360

export interface Sample {
  readonly pool: string
  /** Counted from 1. */
  readonly round: number
  readonly rounds: number
  readonly chosen: readonly Part[]
  readonly leftOut: readonly Part[]
}

export interface Plan {
  readonly seed: number
  /** In the order in which they run. */
  readonly parts: readonly Part[]
  readonly samples: readonly Sample[]
}

/** Takes one round of each pool. Seeds in a row take the rounds in turn, and so reach every case. */
export function planFor({ always, pools }: Parts, seed: number): Plan {
  const samples = pools.map((pool): Sample => {
    const rounds = roundsOf(pool)
    const index = seed % rounds.length
    const chosen = rounds[index] ?? []
    const leftOut = pool.cases.filter((part) => !chosen.includes(part))
    return { pool: pool.name, round: index + 1, rounds: rounds.length, chosen, leftOut }
  })
  return { seed, parts: [...always, ...samples.flatMap(({ chosen }) => chosen)], samples }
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
    `These parts take about ${totalMinutes(parts)} minutes. The check ends after ${LIMIT_MINUTES} at the latest.`,
  ]
}

/** What the seed sampled, and what it left out. */
export function sampleLines({ seed, samples }: Plan): string[] {
  const names = (parts: readonly Part[]): string => parts.map(({ name }) => name).join(', ')
  return samples.flatMap(({ pool, round, rounds, chosen, leftOut }) => [
    `Of the ${pool}, seed ${seed} takes round ${round} of ${rounds}.`,
    `  Sampled (${chosen.length}): ${names(chosen)}`,
    `  Left out (${leftOut.length}, about ${totalMinutes(leftOut)} min): ${names(leftOut)}`,
  ])
}
