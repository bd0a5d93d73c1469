/** A spreadsheet shows these numbers as they are. It would round a longer one, and drop a leading zero. */
const SAFE_NUMBER = /^-?(0|[1-9]\d{0,14})(\.\d+)?$/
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
  if (SAFE_NUMBER.test(text)) return text
  const safe = /^\d+$/.test(text) ? `'${text}` : text.replaceAll(BEFORE_FORMULA, "'")
  return `"${safe.replaceAll('"', '""')}"`
}
