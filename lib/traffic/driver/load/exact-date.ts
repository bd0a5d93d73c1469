/** A date that keeps the digits after its milliseconds, by which two stored times may differ. */
export class ExactDate extends Date {
  readonly #digits: string

  private constructor(ms: number, digits: string) {
    super(ms)
    this.#digits = digits
  }

  /** @param fraction the digits after the point */
  static of(wholeSecond: Date, fraction: string): Date {
    const ms = wholeSecond.getTime() + Number(fraction.slice(0, 3).padEnd(3, '0'))
    const digits = fraction.slice(3).replace(/0+$/, '')
    return digits === '' ? new Date(ms) : new ExactDate(ms, digits)
  }

  /** Like `toISOString`, but with all digits. */
  static textOf(date: Date): string {
    if (Number.isNaN(date.getTime())) return String(date)
    return #digits in date
      ? date.toISOString().replace('Z', `${date.#digits}Z`)
      : date.toISOString()
  }
}

/** The copies that a load has made of an `ExactDate`. They say nothing about its further digits. */
export const copiedDates = new WeakSet<Date>()

const TIME =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d)?(?:\.(\d+))? ?(?:Z|([+-]\d\d):?(\d\d)?)?)?$/

/** Reads a date or a time as ISO 8601 and SQL write it. Without an offset, it is in UTC. */
export function parseTime(text: string): Date | undefined {
  const match = TIME.exec(text)
  if (!match) return undefined
  const [, day = '', minute = '00:00', second = ':00', fraction = '', hours = '+00', rest = '00'] =
    match
  // JavaScript would take 30 February for a day in March.
  if (new Date(day).getUTCDate() !== Number(day.slice(8))) return undefined
  const wholeSecond = new Date(`${day}T${minute}${second}${hours}:${rest}`)
  return Number.isNaN(wholeSecond.getTime()) ? undefined : ExactDate.of(wholeSecond, fraction)
}
