/** Which members a probe needs in order to pass. */
import type { Probe, ProbeStep } from '../server-config/probes.ts'
import { guardsOf, prevents } from '../server-config/shell/conditions.ts'
import { type Condition, type ShellCommand, withInputs } from '../server-config/shell/script.ts'
import { allSystems } from '../topology/catalog.ts'
import type { Member, Part } from '../topology/parts.ts'
import type { ProbeSigns } from '../topology/pitfalls.ts'

const COMPARISON =
  /(?:\s(-eq|-ne|-ge|-lt|-gt|-le|=)\s|(?<!\s\d)([=!]==?|[<>]=)|\s([<>])\s)\s*["']?(\d+)\b|(?:grep(?: -\w+)* ["']?\^?(?:\w+(?:\W|\\s|\.\*){1,4})?|_nodes[ =](?:>=|ge\()?)(\d+)\b/g
const COUNTS = /\+\+|\+ ?1\b|\+=|\bwc -l|\bgrep -\w*c/
/** A headless Service has one address for each Ready pod. */
const COUNTS_ADDRESSES = /\b(getent hosts|dig)\b[^]*\b(wc -l|grep -\w*c)/

/** What a probe needs: these members, or so many of them. */
export type Need = { readonly each: readonly Member[] } | { readonly count: number } | 'unclear'

export function needOf(
  probe: Probe,
  part: Part,
  members: readonly Member[],
): { need: Need | undefined; signs?: ProbeSigns } {
  const questions = [...questionsOf(probe.steps), probe.steps].map(textOf)
  // The names of the tools are distinct, and a custom image hides its system.
  const bySign = allSystems().flatMap(({ pitfalls: { probes: signs } = {} }) =>
    questions.flatMap((text) => {
      const need = signs && needBySigns(text, signs, members)
      return need ? [{ need, signs }] : []
    }),
  )
  const counting = questions.slice(0, -1).find((text) => COUNTS_ADDRESSES.test(text))
  const byNames =
    counting === undefined
      ? needByNames(probe.steps, part, members)
      : needByCount(counting, 0, members)
  const all = [...bySign, ...(byNames ? [{ need: byNames }] : [])]
  const sizeOf = ({ need }: { need: Need }): number =>
    need === 'unclear' ? 0 : 'each' in need ? members.length : need.count
  return all.toSorted((a, b) => sizeOf(b) - sizeOf(a))[0] ?? { need: undefined }
}

function textOf(steps: readonly ProbeStep[]): string {
  return steps
    .map(({ command, text }) => (command.inputs.length > 0 ? ` | ${text}` : `\n${text}`))
    .join('')
}

/** Groups the steps that use or replace one another's results, so that no other step excuses them. */
function questionsOf(steps: readonly ProbeStep[]): ProbeStep[][] {
  let groups: ProbeStep[][] = []
  for (const step of steps) {
    const { when } = step.command
    const replaced = guardsOf(when).filter((guard) => prevents(guard, 'succeeds', when))
    const linked = new Set([...withInputs(step.command), ...replaced])
    const joined = groups.filter((group) => group.some(({ command }) => linked.has(command)))
    groups = [...groups.filter((group) => !joined.includes(group)), [...joined.flat(), step]]
  }
  return groups
}

function needBySigns(
  text: string,
  signs: ProbeSigns,
  members: readonly Member[],
): Need | undefined {
  if (signs.needsAll?.some((sign) => sign.test(text))) return { each: members }
  if (signs.countsMembers?.test(text)) return needByCount(text, 0, members)
  return signs.countsOthers?.test(text) ? needByCount(text, 1, members) : undefined
}

/** @param uncounted the members that the compared number leaves out */
function needByCount(text: string, uncounted: number, members: readonly Member[]): Need {
  const counts = Array.from(
    text.matchAll(COMPARISON),
    ([, word, pair, sign, compared, matched]) => {
      const isExclusive = /^(-gt|-le|>|<=)$/.test(word ?? pair ?? sign ?? '')
      return Number(compared ?? matched) + Number(isExclusive)
    },
  )
    // A zero is an exit code, and a large number is a port or a status.
    .filter((count) => count > 0 && count + uncounted <= members.length)
  return counts.length === 0 ? 'unclear' : { count: Math.max(...counts) + uncounted }
}

function needByNames(
  steps: readonly ProbeStep[],
  part: Part,
  members: readonly Member[],
): Need | undefined {
  const requests = steps
    .filter(({ command }) => !/^(test|for)$/.test(command.program))
    .map((step) => ({ command: step.command, ...hostsOf(step, members) }))
    // A client that gets several addresses takes any that answers.
    .filter(({ named, isEach }) => isEach || named.length === 1)
    // The only pod of a workload may name itself.
    .filter(({ named }) =>
      named.some((one) => part.members.length > 1 || !part.members.includes(one)),
    )
  const needed = requests.filter(({ command, named, isEach }) => {
    const isIgnored = steps.some(
      (one) => one.command.program === 'true' && successPrevents(command, one.command.when),
    )
    if (isEach) return !isIgnored && !successPrevents(command, command.loop?.repeats ?? true)
    return !requests.some(
      (other) =>
        other.named[0] !== named[0] &&
        (successPrevents(command, other.command.when) ||
          successPrevents(other.command, command.when)),
    )
  })
  if (needed.length === 0) return undefined
  const counts = steps
    .flatMap(({ command }) => withInputs(command))
    .some(
      (one) =>
        COUNTS.test(one.text) &&
        needed.some(
          ({ command, isEach }) =>
            isEach && [one, ...guardsOf(one.when)].flatMap(withInputs).includes(command),
        ),
    )
  if (counts) return needByCount(textOf(steps), 0, members)
  const ofAllPods = needed.filter(
    ({ command, isEach }) => isEach || !guardsOf(command.when).some(asksOwnName),
  )
  return ofAllPods.length === 0 ? 'unclear' : { each: ofAllPods.flatMap(({ named }) => named) }
}

/** A request has succeeded if its own status, or a search in its answer, says so. */
function successPrevents(request: ShellCommand, condition: Condition): boolean {
  return guardsOf(condition).some(
    (guard) => withInputs(guard).includes(request) && prevents(guard, 'succeeds', condition),
  )
}

function asksOwnName(guard: ShellCommand): boolean {
  return (
    guard.program === 'test' &&
    guard.args.length > 2 &&
    /HOSTNAME|hostname|metadata\.name/.test(guard.args.join(' '))
  )
}

/** The members that a step names. `isEach` is set if a loop asks one after another. */
function hostsOf(
  step: ProbeStep,
  members: readonly Member[],
): { named: Member[]; isEach: boolean } {
  const { command } = step
  const inputs = withInputs(command)
  const lists =
    command.program === 'xargs'
      ? inputs
      : command.loop
        ? inputs.filter(({ program }) => /^(for|read)$/.test(program))
        : []
  const text = [
    step.text,
    ...defaultHostsOf(step),
    ...lists.flatMap(withInputs).flatMap(({ args }) => args),
  ].join(' ')
  const isEach = lists.length > 0
  const words = [
    ...text.matchAll(/(?<![\w-]|\s[=!]?= ["']?)([a-z][\w-]*)(\{[\d}]|\$\{?[a-z]\w*)?/g),
  ]
  // `db-{0..2}`, and `db-$i` in a loop, stand for all such members.
  const named = members.filter(({ name }) =>
    words.some(([, word = '', rest]) =>
      word.endsWith('-') && rest !== undefined && (isEach || command.loop || rest.startsWith('{'))
        ? name.replace(/\d+$/, '') === word
        : name === word,
    ),
  )
  return {
    named,
    isEach: named.length > 1 && (isEach || (command.loop !== undefined && text.includes('-$'))),
  }
}

/** The hosts that a client takes from variables. */
function defaultHostsOf({ text, variables }: ProbeStep): string[] {
  return allSystems()
    .flatMap(({ pitfalls }) => pitfalls?.probes?.defaultHost ?? [])
    .filter(({ client, namesHost }) => client.test(text) && !namesHost.test(text))
    .flatMap(({ variables: names }) => names.map((name) => variables.get(name)).find(Boolean) ?? [])
}
