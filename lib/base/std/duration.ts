const UNITS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000 }

/** `90s`, `20m` or `2h` in milliseconds; NaN for any other text. */
export function durationMs(text: string): number {
  const [, amount, unit = ''] = /^(\d+(?:\.\d+)?)([smh])$/.exec(text) ?? []
  return Number(amount) * (UNITS[unit] ?? Number.NaN)
}
