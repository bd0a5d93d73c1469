import { styleText } from 'node:util'
import { cleanLine, wrapText } from '../base/std/text.ts'
import type { Table } from './opening.ts'

/** How lines are made: with which colours, and how wide. */
export interface LineStyle {
  readonly color: boolean
  /** Lines are wrapped to this many columns; undefined: never (logs are read by programs too). */
  readonly columns: number | undefined
  /** Show the checks and numbers of the zone test's trials too, which its answer sums up. */
  readonly verbose?: boolean
}

export type Colour = 'green' | 'red' | 'yellow' | 'dim' | 'bold' | 'cyan'

const NARROWEST = 10

export function paint(text: string, colour: Colour, style: LineStyle): string {
  return style.color ? styleText(colour, text, { validateStream: false }) : text
}

/** A text after a mark; its further lines begin below its first word. `mark` is one column wide. */
export function markedLines(
  mark: string,
  text: string,
  style: LineStyle,
  look: { readonly indent?: number; readonly mark?: Colour; readonly text?: Colour } = {},
): string[] {
  const indent = look.indent ?? 0
  const lead = ' '.repeat(indent)
  const wide = mark === '' ? 0 : 2
  const body =
    style.columns === undefined
      ? [cleanLine(text)]
      : wrapText(text, Math.max(NARROWEST, style.columns - indent - wide))
  return body.map((line, index) => {
    const first = index === 0 && mark !== ''
    const head = first ? `${look.mark ? paint(mark, look.mark, style) : mark} ` : ' '.repeat(wide)
    return lead + head + (look.text ? paint(line, look.text, style) : line)
  })
}

/** A table that is too wide for the terminal becomes a list. */
export function tableLines({ columns, rows }: Table, indent: number, style: LineStyle): string[] {
  if (rows.length === 0) return []
  const aligned = aligner(columns, rows)
  const [head = '', ...body] = [columns, ...rows].map(
    (cells) => ' '.repeat(indent) + aligned(cells),
  )
  if ([head, ...body].every(({ length }) => length <= (style.columns ?? Infinity)))
    return [paint(head, 'dim', style), ...body]
  return rows.flatMap(([name = '', ...cells]) => [
    ...markedLines('', name, style, { indent }),
    ...cells.flatMap((cell, at) =>
      markedLines('', `${columns[at + 1]}: ${cell}`, style, { indent: indent + 2 }),
    ),
  ])
}

/** Returns a function that pads a row's cells to the widths of the table's columns. */
export function aligner(
  columns: readonly string[],
  rows: readonly (readonly string[])[],
): (cells: readonly string[]) => string {
  const widths = columns.map((name, at) =>
    Math.max(name.length, ...rows.map((cells) => cleanLine(cells[at] ?? '').length)),
  )
  return (cells) =>
    cells
      .map((cell, at) => cleanLine(cell).padEnd(widths[at] ?? 0))
      .join('  ')
      .trimEnd()
}
