import { derived, type Fact } from '../../base/model/fact.ts'
import type { Layout } from '../../discovery/topology/layout.ts'
import type { Member } from '../../discovery/topology/parts.ts'
import type { Surroundings } from '../../discovery/topology/surroundings.ts'
import { providerOption } from './provider-options.ts'
import { MYSQLD } from './settings.ts'

export const EQUAL_WEIGHTS = 'Give all members the same pc.weight.'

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
    for (const member of part.members) weights.set(member, derived(Number(first.value), first))
  }
  return weights
}
