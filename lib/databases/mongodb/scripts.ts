import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { SETUP_ROLES } from '../../discovery/server-config/pod-config.ts'
import { canHold } from '../../discovery/server-config/shell/conditions.ts'
import type { ShellCommand } from '../../discovery/server-config/shell/script.ts'
import { type ListedMembers, listedMembersIn } from './members-in-scripts.ts'

/** What the scripts of a namespace suggest about MongoDB's replica sets. */
export interface MongoScripts extends ListedMembers {
  readonly electionTimeoutMs: number | undefined
  /** The `w` that a script makes the default. */
  readonly defaultConcern: string | undefined
}

export function mongoScriptsIn(_all: string, workloads: readonly Configuration[]): MongoScripts {
  const text = workloads
    .map(textForPlainMembers)
    .join('\n')
    .replaceAll('\\', '')
    .replaceAll(/['`]/g, '"')
  const timeout = /electionTimeoutMillis"?\s*[:=]\s*(\d+)/.exec(text)?.[1]
  const concerns = Array.from(
    text.matchAll(/defaultWriteConcern"?\s*:\s*\{\s*"?w"?\s*:\s*"?(\w+)/g),
    ([, w]) => w,
  )
  return {
    ...listedMembersIn(text),
    electionTimeoutMs: timeout === undefined ? undefined : Number(timeout),
    defaultConcern: concerns.includes('1') ? '1' : concerns[0],
  }
}

/** Charts give all workloads one script. MONGOTYPE chooses its steps, and shows a workload's role by itself. */
function textForPlainMembers(workload: Configuration): string {
  if (workload.variables(/^MONGOTYPE$/, /^(ARBITER|HIDDEN)$/).length > 0) return ''
  return workload
    .shellCommands(...SETUP_ROLES)
    .filter(({ text, isCaptured }) => !isCaptured && /\b(rs|db)\.\w+\(/.test(text))
    .filter(
      ({ when }) => canHold(when, (guard) => (asksForRole(guard) ? 'fails' : 'either')) === 'no',
    )
    .flatMap(({ text, assignments }) => [text, ...assignments.map(({ written }) => written)])
    .reduce((rest, text) => rest.replace(text, ''), workload.text)
}

function asksForRole({ program, args }: ShellCommand): boolean {
  return program === 'test' && /^\$\{?MONGOTYPE\}? ==? (ARBITER|HIDDEN)$/.test(args.join(' '))
}
