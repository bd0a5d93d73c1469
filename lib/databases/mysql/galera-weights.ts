import { derived, type Fact, isCertain } from '../../base/model/fact.ts'
import type { Advice } from '../../base/model/topology.ts'
import type { Layout } from '../../discovery/topology/layout.ts'
import type { Member } from '../../discovery/topology/parts.ts'
import type { Surroundings } from '../../discovery/topology/surroundings.ts'
import { providerOption } from './provider-options.ts'
import { MYSQLD } from './settings.ts'

export const EQUAL_WEIGHTS = 'Give all members the same pc.weight.'

/** A majority is more than half of the sum of the weights, and no sum is more than half of 0. */
export const NO_WEIGHT: Advice = {
  reason:
    'Each member of Galera has pc.weight=0, so the members that are left without a zone have no majority.',
  fix: 'Remove pc.weight, so that each member has one vote.',
}

/** The votes of the members that set `pc.weight`; undefined if the objects don't show one of them. */
export function galeraWeights(
  { parts }: Layout,
  around: Surroundings,
): Map<Member, Fact<number>> | undefined {
  const weights = new Map<Member, Fact<number>>()
  for (const part of parts) {
    const config = around.configOf(part)
    const written = new Set(config.text.match(/(?<=pc\.weight *= *)[^\s;"'\\]+/g))
    if (written.size === 0) continue
    const [first, ...others] = providerOption(config.settings(MYSQLD), 'pc.weight')
    const isClear = written.size === 1 && others.every(({ value }) => value === first?.value)
    if (!first || !isClear || !/^\d+$/.test(first.value)) return undefined
    // A script may give the weight to only some of the pods, and leave the others at 1.
    if (!isCertain(first) && part.members.length > 1 && first.value !== '1') return undefined
    for (const member of part.members) weights.set(member, derived(Number(first.value), first))
  }
  return weights
}
