import { isDeepStrictEqual } from 'node:util'
import { type Fact, guessed } from '../../base/model/fact.ts'
import type { Role } from '../../discovery/topology/system.ts'

export interface MongoRole extends Role {
  /** It applies writes late, so it can't confirm them in time. */
  readonly isDelayed?: true
}

/** The members of replica sets, as far as the scripts of a namespace show them. */
export interface ListedMembers {
  /** The role of each member that a script names, by the first label of its host name. */
  readonly roles: ReadonlyMap<string, Fact<MongoRole>>
  /** How many members the scripts may add beside those in `roles`. */
  readonly unnamed: number
  /** Whether a script may take something from a member, and `roles` doesn't show it. */
  readonly hasUnreadRoles: boolean
}

const HOST = String.raw`"([\w-]*\w)[.:"]`
const MEMBER = new RegExp(String.raw`\{[^{}]{0,200}?\bhost"?\s*:\s*${HOST}[^{}]{0,300}\}`, 'g')
const ADDED = new RegExp(String.raw`\.add(Arb)?\(\s*(?=${HOST})"[^"]*"\s*\)`, 'g')
const ADDS_UNNAMED = /\brs\.add(Arb)?\((?!\s*\{)|[{,]\s*"?host"?\s*[:,}]/

const OPTION = '(?:arbiterOnly|votes|priority|secondaryDelaySecs|slaveDelay)'
const ABOVE_0 = String.raw`(?:0?\.0*)?[1-9][\d.]*`
const SET_TO = String.raw`"?\]?\s*[:=]\s*`
const END = String.raw`(?=[ \t]*(?:[,;})"\n]|$))`
/** The values with which a member has data, votes, may lead and isn't delayed. */
const HARMLESS = new RegExp(
  String.raw`\b(?:arbiterOnly${SET_TO}false|(?:secondaryDelaySecs|slaveDelay)${SET_TO}0|(?:votes|priority)${SET_TO}(?:[^,;{}?\n]{1,80}\?\s*${ABOVE_0}\s*:\s*)?${ABOVE_0})${END}`,
  'g',
)
/** Only what takes something from a member counts, because a guess clears no risk. */
const LIMITS: readonly (readonly [RegExp, MongoRole])[] = [
  [/\barbiterOnly"?\s*:\s*true\s*(?=[,}])/, { hasData: false }],
  [/\bvotes"?\s*:\s*0\s*(?=[,}])/, { votes: false }],
  [/\bpriority"?\s*:\s*0\s*(?=[,}])/, { mayLead: false }],
  [/\b(secondaryDelaySecs|slaveDelay)"?\s*:\s*[1-9]\d*\s*(?=[,}])/, { isDelayed: true }],
]
const ASSIGNS = new RegExp(String.raw`(?:[."]|[(,] *)${OPTION}"?\]?\s*=(?![=>])`)
const MAY_LIMIT = new RegExp(
  [
    ASSIGNS.source,
    String.raw`(?<![\w-])${OPTION}"?\s*:|[{,]\s*${OPTION}\s*[,}]`,
    String.raw`\.addArb\(|\brs\.add\([^(){}]*,|\brs\.remove\(\s*${HOST}`,
  ].join('|'),
)

/** @param text scripts without backslashes, in which all quotes are double */
export function listedMembersIn(text: string): ListedMembers {
  const roles = new Map<string, Fact<MongoRole>>()
  if (!/initiate|reconfig|\brs\.add/i.test(text)) {
    return { roles, unnamed: Infinity, hasUnreadRoles: false }
  }
  const script = lastingSteps(text)
  const listed: [host: string, role: MongoRole][] = []
  // Each step removes what it has understood. A role in the rest can't be given to a pod.
  const rest = script
    .replaceAll(HARMLESS, '')
    .replaceAll(MEMBER, (options: string, host: string) => {
      const limits = LIMITS.filter(([pattern]) => pattern.test(options))
      listed.push([host, Object.assign({}, ...limits.map(([, role]) => role))])
      return limits.reduce((left, [one]) => left.replace(one, ''), options.replace(/\bhost\b/, ''))
    })
    .replaceAll(ADDED, (_call: string, arbiter: string | undefined, host: string) => {
      listed.push([host, arbiter === undefined ? {} : { hasData: false }])
      return ''
    })
  const isReassigned = ASSIGNS.test(script)
  // What a later step may change can't be followed. No step turns an arbiter into something else.
  const unsure = listed.filter(
    ([host, role]) =>
      (isReassigned && isLimited(role) && role.hasData !== false) ||
      listed.some(([other, its]) => other === host && !isDeepStrictEqual(role, its)),
  )
  for (const entry of listed) roles.set(entry[0], guessed(unsure.includes(entry) ? {} : entry[1]))
  // Without a list, the server that gets the command is the first member.
  const founders = Number(/initiate\(\s*\)/.test(script) || !/\bmembers"?\s*:/.test(script))
  return {
    roles,
    unnamed: ADDS_UNNAMED.test(rest) ? Infinity : founders,
    hasUnreadRoles: unsure.length > 0 || MAY_LIMIT.test(rest),
  }
}

export function isLimited(role: MongoRole): boolean {
  return Object.keys(role).length > 0
}

const TAGS = /\b(tags|horizons)"?\s*:\s*\{[^{}]*\}/g
const ALL_MAY_LEAD =
  /(?:(\w+) of \w+\.members\)|\.members\.forEach\(\(?(\w+)\)? *=>)[\s{(]*\1\2\.priority *= *[1-9]/
const ADDED_WITHOUT_VOTE = /(?<=\.add\(\{\s*host:\s*"?\$?\w+"?)(,\s*(priority|votes):\s*0){2}/g
const GETS_VOTE = /\[[a-z]\w*\]\.votes *= *1\b[^]{0,80}\]\.priority *= *[1-9]/

/** Leaves out the limits that hold only while a set is formed. */
function lastingSteps(text: string): string {
  let script = text.replaceAll(/\$\{[^{}]*\}/g, '$$VARIABLE').replaceAll(TAGS, '')
  if (ALL_MAY_LEAD.test(script)) script = script.replaceAll(/\bpriority"?\s*:/g, '')
  if (GETS_VOTE.test(script)) script = script.replaceAll(ADDED_WITHOUT_VOTE, '')
  return script
}
