/** A label selector in the text form that list requests of the API take. */
export function selectorText(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(',')
}

/** Whether a selector finds pods of a template, now or once a tool has labelled their roles. */
export function maySelect(
  selector: Readonly<Record<string, string>>,
  labels: Readonly<Record<string, string>>,
): boolean {
  const fixed = Object.entries(selector).filter(
    ([key]) => key in labels || !/role|master|primary|leader/i.test(key),
  )
  return isSubset(Object.fromEntries(fixed), labels)
}

/** Whether an object with all these labels has those of a selector that is not empty. */
export function isSubset(
  part: Readonly<Record<string, string>>,
  whole: Readonly<Record<string, string>>,
): boolean {
  const pairs = Object.entries(part)
  return pairs.length > 0 && pairs.every(([key, value]) => whole[key] === value)
}
