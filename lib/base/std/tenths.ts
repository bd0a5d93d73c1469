/** Rounds to one decimal place, as the numbers of a fault are stored. */
export function tenths(value: number): number {
  return Math.round(value * 10) / 10
}
