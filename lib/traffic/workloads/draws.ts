import type { Random } from '../../base/std/random.ts'

export type Draws = Pick<Random, 'next' | 'int'>

/**
 * Random values for one position of a load (SplitMix with 32 bits). Unlike `seededRandom`, it costs so little
 * that each operation can have its own.
 */
export function drawsAt(seed: number, position: number): Draws {
  let state = mix(seed ^ mix(position))
  const next = (): number => {
    state = (state + 0x9e_37_79_b9) | 0
    return (mix(state) >>> 0) / 2 ** 32
  }
  return { next, int: (limit) => Math.floor(next() * limit) }
}

function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x21_f0_aa_ad)
  const second = Math.imul(first ^ (first >>> 15), 0x73_5a_2d_97)
  return second ^ (second >>> 15)
}
