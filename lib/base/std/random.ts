import { hash } from 'node:crypto'

/** Random values that are the same for the same seed. */
export interface Random {
  /** In [0, 1). */
  next(): number
  /** A whole number in [0, limit). */
  int(limit: number): number
  /** One of the items; throws if there are none. */
  pick<T>(items: readonly T[]): T
  /** A copy in another order. */
  shuffle<T>(items: readonly T[]): T[]
  /** An independent generator: its values don't depend on those drawn from this one. */
  fork(name: string): Random
}

const DIGEST = Buffer.alloc(16)

/** A generator for a seed (sfc32, 128 bits of state, from the seed's SHA-256). */
export function seededRandom(seed: string): Random {
  // Each write of a team's load has a seed, and a new buffer would cost more than the hash.
  DIGEST.write(hash('sha256', seed), 'hex')
  let a = DIGEST.readUInt32LE(0)
  let b = DIGEST.readUInt32LE(4)
  let c = DIGEST.readUInt32LE(8)
  let d = DIGEST.readUInt32LE(12)
  const next = (): number => {
    const t = (((a + b) | 0) + d) | 0
    d = (d + 1) | 0
    a = b ^ (b >>> 9)
    b = (c + (c << 3)) | 0
    c = (c << 21) | (c >>> 11)
    c = (c + t) | 0
    return (t >>> 0) / 2 ** 32
  }
  const int = (limit: number): number => Math.floor(next() * limit)
  return {
    next,
    int,
    pick: (items) => {
      for (const item of items.slice(int(items.length))) return item
      throw new RangeError('pick() needs at least one item')
    },
    shuffle: (items) =>
      items
        .map((item) => ({ item, rank: next() }))
        .toSorted((a, b) => a.rank - b.rank)
        .map(({ item }) => item),
    fork: (name) => seededRandom(`${seed}/${name}`),
  }
}
