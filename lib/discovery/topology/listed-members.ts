import { type Fact, isCertain } from '../../base/model/fact.ts'
import type { Configuration } from '../server-config/configuration.ts'
import { resolved } from '../server-config/variables.ts'
import type { Pitfalls } from './pitfalls.ts'

/**
 * The first label of a name, or an IP address other than those that mean the pod itself. The second
 * group has the further labels, up to one with a variable.
 */
const HOST =
  /^["']?([a-z][a-z\d-]*|(?!0\.|127\.)\d+(?:\.\d+){3})(?=["'.:]|$)((?:\.[a-z\d-]+(?=["'.:/]|$))*)/

/** The hosts that a workload lists as the members of its cluster. */
export function listedMembers(
  pitfalls: Pitfalls | undefined,
  workload: Configuration,
): Fact<string>[] {
  return (pitfalls?.memberLists?.(workload) ?? []).flatMap((list) =>
    [...new Set(valuesOf(list, workload).flatMap(hostsIn))].map((host) => ({
      value: host,
      source: list.source,
    })),
  )
}

/** The hosts in the lists that a workload is sure to have, each split into its labels. */
export function listedNames(lists: readonly Fact<string>[], workload: Configuration): string[][] {
  return lists.filter(isCertain).flatMap((list) => valuesOf(list, workload).flatMap(namesIn))
}

export function valuesOf({ value, source }: Fact<string>, { pods }: Configuration): string[] {
  const variables = pods.flatMap((pod) => pod.variables)
  return resolved({ value, source }, variables).map((one) => one.value)
}

/** Reads `1@db-0.db:9093`, `db-0=http://db-0.db:2380` and `db-0:2888:3888;2181`. */
export function hostsIn(list: string): string[] {
  return namesIn(list).map(([first = '']) => first)
}

export function namesIn(list: string): string[][] {
  return list.split(/[\s,;]+/).flatMap((item) => {
    const address = item.replace(/\?.*/, '').replace(/^.*(?:@|\/\/|=)/, '')
    const [, first, rest = ''] = HOST.exec(address) ?? []
    return first === undefined ? [] : [[first, ...rest.split('.').slice(1)]]
  })
}
