/**
 * Joins workloads such as `db-primary` and `db-replica`. Their names only propose that. A join
 * without evidence clears nothing, because the pods of another database could hide a risk.
 */
import { type Group, merge } from './group.ts'
import {
  areInOneScript,
  areOfTwoSets,
  clusterLabelOf,
  haveSameOrigin,
  lists,
  listsOthers,
  mentions,
  stemOf,
} from './links.ts'
import { labelsOf } from './settings.ts'
import type { Surroundings } from './surroundings.ts'

const PLAIN = /^(StatefulSet|Deployment|ReplicaSet|ReplicationController|Pod)$/

/** @param groups those of one system in one namespace */
export function joinRoles(groups: readonly Group[], around: Surroundings): Group[] {
  return [...Map.groupBy(groups, stemOf)].flatMap(([stem, siblings]): Group[] => {
    if (siblings.length === 1 || !siblings[0]?.system) return siblings
    const databases = joinServers(
      siblings.filter(({ isWitness }) => !isWitness),
      around,
    )
    const witnesses = Map.groupBy(
      siblings.filter(({ isWitness }) => isWitness),
      (witness) => homeOf(witness, databases, around),
    )
    const joined = [
      ...databases.map((one) => addWitnesses(one, witnesses.get(one) ?? [], around)),
      ...joinServers(witnesses.get(undefined) ?? [], around),
    ]
    return joined.length === 1 ? joined.map((one) => ({ ...one, name: stem })) : joined
  })
}

/** A witness has no data to fetch from another database, so a mention is evidence enough. */
export function addWitnesses(
  database: Group,
  witnesses: readonly Group[],
  around: Surroundings,
): Group {
  const linked = witnesses.filter(
    (witness) =>
      (haveSameOrigin(database, witness) && !listsOthers(witness, around)) ||
      [lists, mentions].some(
        (names) => names(witness, database, around) || names(database, witness, around),
      ) ||
      areInOneScript(database, witness, around),
  )
  const others = witnesses.filter((one) => !linked.includes(one))
  // One of the others may name only a witness that has just joined.
  return linked.length > 0
    ? addWitnesses(linked.reduce(merge, database), others, around)
    : others.map((one): Group => ({ ...one, isUnsure: true })).reduce(merge, database)
}

/** lib/discovery/README.md has these rules as a table. */
function joinServers(groups: readonly Group[], around: Surroundings): Group[] {
  const joinIf = (some: readonly Group[], links: (a: Group, b: Group) => boolean): Group[] =>
    some.reduce<Group[]>((found, group) => {
      const joined = found.reduce(
        (one, other) =>
          !areOfTwoSets(one, other, around) && (links(one, other) || links(other, one))
            ? merge(other, one)
            : one,
        group,
      )
      return [...found.filter(({ parts }) => !joined.parts.includes(parts[0])), joined]
    }, [])
  const sure = joinIf(groups, (a, b) => haveSameOrigin(a, b) || lists(a, b, around))
  return joinIf(sure, (a, b) => !(hasOperator(a) || hasOperator(b)) || mentions(a, b, around)).map(
    (one) => (sure.includes(one) ? one : { ...one, isUnsure: true }),
  )
}

/** An operator makes a whole database, and so does a controller with a kind of its own. */
function hasOperator({ system, parts }: Group): boolean {
  return parts.some(
    (part) =>
      (clusterLabelOf(system, part) ?? part.madeFor) !== undefined || !PLAIN.test(part.kind),
  )
}

/** The database that a witness mentions, or else the one with most of its labels, or else its namesake. */
function homeOf(
  witness: Group,
  databases: readonly Group[],
  around: Surroundings,
): Group | undefined {
  const labels = Object.entries(labelsOf(witness.parts[0]))
  const scores: readonly ((one: Group) => number)[] = [
    (one) => Number(mentions(witness, one, around)),
    ({ parts }) => labels.filter(([key, value]) => labelsOf(parts[0])[key] === value).length,
    ({ name }) => Number(name === stemOf(witness)),
  ]
  const best = scores.reduce(
    (left, scoreOf) => left.filter((one) => left.every((other) => scoreOf(one) >= scoreOf(other))),
    databases.filter((one) => !areOfTwoSets(one, witness, around)),
  )
  return best.length === 1 ? best[0] : undefined
}
