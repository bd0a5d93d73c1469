/** Reads shell scripts with unbash. Nothing is ever executed. */
import { hash } from 'node:crypto'
import type { Script } from './shell/script.ts'
import type { Step } from './shell/trace.ts'
import { Walk } from './shell/walk.ts'
import { withoutShellComments } from './shell/words.ts'

export interface Environment {
  /** The mounted files, by their names. */
  readonly files?: ReadonlyMap<string, string>
  readonly variables?: ReadonlyMap<string, string>
}

/** Several rules read each workload, and a chart's scripts can have thousands of commands. */
const recent = new Map<string, Script>()
const MAX_RECENT = 64

/** @param code a script, or the words of a command line */
export function parseScript(
  code: string | readonly string[],
  { files = new Map(), variables }: Environment = {},
): Script {
  if (code.length === 0) return { commands: [], text: '', files: new Set(), isUnderstood: true }
  const key = hash('sha256', JSON.stringify([code, [...files], [...(variables ?? [])]]))
  const script = recent.get(key) ?? follow(new Walk(files), code, variables)
  if (recent.size >= MAX_RECENT) recent.clear()
  recent.set(key, script)
  return script
}

function follow(
  walk: Walk,
  code: string | readonly string[],
  variables: Environment['variables'],
): Script {
  try {
    walk.run(code, variables)
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    walk.hasErrors = true
  }
  const steps = walk.trace.steps.filter(({ isMessage }) => !isMessage)
  const isUnderstood = !walk.hasErrors
  for (const { command } of steps) command.isAlwaysRun &&= isUnderstood
  return {
    commands: steps.map(({ command }) => command),
    text: isUnderstood ? textOf(steps) : [...walk.sources].map(withoutShellComments).join('\n'),
    files: walk.files,
    isUnderstood,
  }
}

function textOf(steps: readonly Step[]): string {
  const shown = new Set(steps.flatMap(({ command }) => command.inputs))
  return steps
    .filter(({ command, place }) => !place.isInWord || !shown.has(command))
    .map(({ command, place }) => command.text + (place.isPiped ? ' | ' : '\n'))
    .join('')
    .trim()
}
