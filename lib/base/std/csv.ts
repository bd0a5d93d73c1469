const PLAIN_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?$/
/** A spreadsheet rounds a number with more digits. */
const MOST_DIGITS = 15
/** It would read these as other numbers, or drop their apostrophe. */
const CHANGED = /^('|[\d.]+(e[+-]?\d+)?$)/i
/** Where a formula could begin. In some countries, a semicolon ends a cell. */
const BEFORE_FORMULA = /(?<=^|[;\t\r\n])(?=[\s"]*[=+\-@])/g

/**
 * A table as CSV (RFC 4180) that a spreadsheet opens safely. An apostrophe precedes each text that it would
 * take for a formula, or for another number. The byte order mark makes Excel read UTF-8.
 */
export function toCsv(rows: readonly (readonly string[])[]): string {
  return `\uFEFF${rows.map((cells) => `${cells.map(csvCell).join(',')}\r\n`).join('')}`
}

function csvCell(text: string): string {
  if (PLAIN_NUMBER.test(text) && text.replaceAll(/\D/g, '').length <= MOST_DIGITS) return text
  const safe = CHANGED.test(text) ? `'${text}` : text.replaceAll(BEFORE_FORMULA, "'")
  return `"${safe.replaceAll('"', '""')}"`
}
