/** A probe that asks about other members lets one lost zone take the pods of all zones. */
import { zonesOf } from '../model/topology.ts'
import { NOTICED_AFTER_SECONDS } from '../model/zone-trial.ts'
import { dataOf } from '../server-config/pod-config.ts'
import { type Probe, probesOf } from '../server-config/probes.ts'
import { allSystems } from '../topology/catalog.ts'
import { type Member, objectOf, type Part } from '../topology/parts.ts'
import type { ProbeSigns } from '../topology/pitfalls.ts'
import type { Finding, Rule, Subject } from '../topology/rule.ts'
import { zonesText } from './findings.ts'

const COMPARISON =
  /(?:\s(-eq|-ne|-ge|-lt|-gt|-le|=)\s|(?<!\s\d)([=!]==?|[<>]=)|\s([<>])\s)\s*["']?(\d+)\b|(?:grep(?: -\w+)* ["']?\^?(?:\w+(?:\W|\\s|\.\*){1,4})?|_nodes[ =](?:>=|ge\()?)(\d+)\b/g
const LOOP = /\bfor +\w+ +in\b|\bfor *\(\(|\bxargs\b/
const ONE_IS_ENOUGH =
  /(?:&&|\bthen)\s*\{?\s*(?:(?:exit|return) 0|(?:exit|return|break)\s*(?:[;}]|$))/m
const COUNTS = /\+\+|\+ ?1\b|\+=|\bwc -l|\bgrep -\w*c/
/** A headless Service has one address for each Ready pod. */
const COUNTS_ADDRESSES = /\b(getent hosts|dig)\b[^;&\n]*\| *(wc -l|grep -\w*c)/

/** What a probe needs: these members, or so many of them. */
type Need = { readonly each: readonly Member[] } | { readonly count: number } | 'unclear'

export const PROBE_NEEDS_OTHERS: Rule = {
  id: 'probe-needs-others',
  severity: 'high',
  isDoubt: true,
  summary:
    'A liveness or readiness probe asks about other members, so the pods of all zones fail it when one zone is lost. Low if it is unclear how many it needs.',
  find(subject) {
    const { namespace, parts, members, around } = subject
    if (zonesOf(members).length < 2) return []
    return parts.flatMap((part) =>
      probesOf(part.template, (name) => dataOf(around.object('ConfigMap', namespace, name)))
        .filter((probe) => !isOnlyAtStart(probe) && hasEffect(probe, part, subject))
        .flatMap((probe) => findingsOf(probe, part, subject)),
    )
  },
}

export const RESTARTS_WITHOUT_ZONE: Rule = {
  id: 'restarts-without-zone',
  severity: 'high',
  isRunOnly: true,
  summary:
    'While a zone was dark, containers in the other zones crashed or failed their liveness probes.',
}

/** Such a probe leaves a file after its first success, and then asks less. */
function isOnlyAtStart({ text }: Probe): boolean {
  const marker = /\btouch +["']?([^\s"';]+)/.exec(text)?.[1]
  const tested = Array.from(text.matchAll(/ -[ef] +["']?([^\s"';]+)/g), ([, file]) => file)
  return marker !== undefined && tested.includes(marker)
}

/** Readiness means nothing to a Service that publishes all addresses. */
function hasEffect({ kind }: Probe, { members }: Part, { around }: Subject): boolean {
  const services = members.flatMap(({ pod }) => (pod ? around.servicesOf(pod) : []))
  const ignoresIt =
    services.length > 0 && services.every(({ spec }) => spec?.publishNotReadyAddresses)
  return kind === 'liveness' || !ignoresIt
}

function findingsOf(probe: Probe, part: Part, subject: Subject): Finding[] {
  const { members, topology } = subject
  // The names of the tools are distinct, and a custom image hides its system.
  const bySign = allSystems().flatMap(({ pitfalls: { probes: signs } = {} }) => {
    const need = signs && needBySigns(probe.text, signs, members)
    return need ? [{ need, signs }] : []
  })[0]
  const need = bySign?.need ?? needByNames(withDefaultHosts(probe), part, members)
  if (need === undefined) return []
  const which = `The ${probe.kind} probe of container ${probe.container} in ${part.name}`
  const fix = `Let that probe ask only about its own server${bySign ? `:\n${bySign.signs.instead}` : ', at 127.0.0.1.'}`
  const object = objectOf(part)
  if (need === 'unclear') {
    const reason = `${which} asks about other members, and it is unclear whether it passes without a zone.`
    return [{ severity: 'low', reason, fix, object }]
  }
  const zones =
    'each' in need
      ? zonesOf(need.each)
      : zonesOf(members).filter(
          (lost) => members.filter(({ zone }) => zone !== lost).length < need.count,
        )
  if (zones.length === 0) return []
  const result =
    probe.kind === 'liveness'
      ? 'the kubelets restart the healthy servers again and again'
      : 'the healthy pods leave their Services'
  const reason = `${which} asks about other members. About ${probe.seconds} s after the loss of ${zonesText(topology, zones)}, ${result}.`
  // The other members may count a lost one for as long as Kubernetes does.
  const needs = { darkMs: (NOTICED_AFTER_SECONDS + probe.seconds) * 1000 }
  return [{ reason, fix, object, zones, effect: 'outage', needs }]
}

/** Writes the host that a client takes from a variable into its command. */
function withDefaultHosts({ text, variables }: Probe): string {
  const all = allSystems().flatMap(({ pitfalls }) => pitfalls?.probes?.defaultHost ?? [])
  // A semicolon may be part of a query, so it doesn't end a command here.
  return text.replaceAll(/(?:(?!&&|\|\|).)+/g, (command) =>
    all.reduce((result, { variables: names, client, namesHost }) => {
      const host = names.map((name) => variables.get(name)).find(Boolean)
      const hasOwn = namesHost.test(command) || names.some((name) => command.includes(`${name}=`))
      return host === undefined || hasOwn
        ? result
        : result.replace(client, (call) => `${call} ${host}`)
    }, command),
  )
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

function needByNames(text: string, part: Part, members: readonly Member[]): Need | undefined {
  if (COUNTS_ADDRESSES.test(text)) return needByCount(text, 0, members)
  const byName = new Map(members.map((member) => [member.name, member]))
  const namedIn = (code: string): Member[] =>
    [...new Set(hostsIn(code, members))].flatMap((host) => byName.get(host) ?? [])
  const named = namedIn(text)
  // The only pod of a workload may name itself.
  if (named.every((one) => part.members.length === 1 && part.members.includes(one)))
    return undefined
  if (LOOP.test(text)) {
    if (COUNTS.test(text)) return needByCount(text, 0, members)
    return ONE_IS_ENOUGH.test(text) || /\|\| *(true|:)/.test(text) ? undefined : { each: named }
  }
  // A client that gets several addresses takes any that answers.
  const alone = text
    .split(/&&|[;\n]/)
    .map(namedIn)
    .flatMap((those) => (those.length === 1 ? those : []))
  if (alone.length === 0 || (named.length > 1 && ONE_IS_ENOUGH.test(text))) return undefined
  return /\b(if|case)\b.*(HOSTNAME|hostname|metadata\.name)/.test(text)
    ? 'unclear'
    : { each: alone }
}

/** The words that may be hosts. `db-{0..2}`, and `db-$i` in a loop, stand for all such members. */
function hostsIn(code: string, members: readonly Member[]): string[] {
  const isLoop = LOOP.test(code)
  const hosts = code.matchAll(/(?<![\w-]|\s[=!]?= ["']?)([a-z][\w-]*)(\{\d|\$\{?[a-z]\w*)?/g)
  return Array.from(hosts).flatMap(([, word = '', rest]) =>
    word.endsWith('-') && rest !== undefined && (isLoop || rest.startsWith('{'))
      ? members.map(({ name }) => name).filter((name) => name.replace(/\d+$/, '') === word)
      : [word],
  )
}
