import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The command lines in a text that are indented as code. */
export function commandsIn(text: string): string[] {
  return text.match(/(?<=^ {4,})(aws|eksctl|kubectl|npx|npm) .*/gm) ?? []
}

/** The commands under a heading of docs/start/eks.md, up to the next heading. */
export function commandsOfPage(heading: string): string[] {
  const page = readFileSync(join(import.meta.dirname, '../../docs/start/eks.md'), 'utf8')
  const section = page.split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`))
  if (section === undefined) throw new Error(`docs/start/eks.md has no heading "${heading}".`)
  return commandsIn(section)
}
