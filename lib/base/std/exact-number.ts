/** An integer as a number, or as text if a number would round it. */
export function exactNumber(digits: string): number | string {
  const number = Number(digits)
  return Number.isSafeInteger(number) ? number : digits
}
