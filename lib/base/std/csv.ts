const PLAIN_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?$/
/** A spreadsheet rounds a number with more digits. */
const MOST_DIGITS = 15
/** It would read these as other numbers, or drop their apostrophe. */
const CHANGED = /^('|[\d.]+(e[+-]?\d+)?$)/i
/** Where a formula could begin. In some countries, a semicolon ends a cell. */
const BEFORE_FORMULA = /(?<=^|[;\t\r\n])(?=[\s"]*[=+\-@])/g
/** The same in JSON, where a semicolon is always part of a string. */
const FORMULA_IN_JSON = /;|(?<=^"\s*)[=+\-@]/g

export type CsvCell = string | { readonly json: string }

/**
 * A table as CSV (RFC 4180) that a spreadsheet opens safely. An apostrophe precedes each text that it would
 * take for a formula, or for another number. JSON gets escapes instead, so it keeps its value. The byte order
 * mark makes Excel read UTF-8.
 */
export function toCsv(rows: readonly (readonly CsvCell[])[]): string {
  return `\uFEFF${rows.map((cells) => `${cells.map(csvCell).join(',')}\r\n`).join('')}`
}

function csvCell(cell: CsvCell): string {
  if (typeof cell === 'string') return textCell(cell)
  return quoted(
    cell.json.replaceAll(FORMULA_IN_JSON, (sign) => `\\u00${Buffer.from(sign).toString('hex')}`),
  )
}

function textCell(text: string): string {
  if (PLAIN_NUMBER.test(text) && text.replaceAll(/\D/g, '').length <= MOST_DIGITS) return text
  return quoted(CHANGED.test(text) ? `'${text}` : text.replaceAll(BEFORE_FORMULA, "'"))
}

function quoted(text: string): string {
  return `"${text.replaceAll('"', '""')}"`
}
