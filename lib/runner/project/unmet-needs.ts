import { type LabShape, plainShape } from '../../base/model/lab-shape.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { CAPABILITIES, type TargetDescription } from '../../base/model/target.ts'
import { TRIAL_KINDS, trialKindOf } from '../../base/model/trial-kinds.ts'
import { faultOn, methodsOf } from '../../faults/index.ts'
import type { CountedZone } from './zone-turns.ts'
import { declarationOf } from '../../base/model/built-in-faults.ts'

/** What a lab offers that is booted for the run. */
export function bootedLab(
  { zones, pools }: LabShape = plainShape(),
): Pick<TargetDescription, 'kind' | 'capabilities'> & { readonly zones: readonly CountedZone[] } {
  const nodesIn = (zone: string): unknown[] =>
    pools.flatMap((pool) =>
      Array.from({ length: pool.zones.includes(zone) ? pool.nodesPerZone : 0 }),
    )
  return {
    kind: 'lab',
    capabilities: CAPABILITIES,
    zones: zones.map(({ name }) => ({ name, nodes: nodesIn(name) })),
  }
}

/** Why a run on this target skips the scenario; undefined if it doesn't. */
export function whySkipped(
  info: ScenarioInfo,
  target: Parameters<typeof unmetNeeds>[1],
): string | undefined {
  const unmet = unmetNeeds(info, target)
  return info.options.skip ?? (unmet.length > 0 ? `needs ${unmet.join(' and ')}` : undefined)
}

/** Whether AWS forbids one of the scenario's faults on this target, so that it can never run there. */
export function isForbiddenByAws(
  { options }: ScenarioInfo,
  { forbiddenByAws = [] }: Pick<TargetDescription, 'forbiddenByAws'>,
): boolean {
  const { faults = [], needs: { capabilities = [] } = {} } = options
  return faults.some(
    // An outage has other methods, unless the scenario needs a real power cut.
    (fault) =>
      forbiddenByAws.includes(fault) && (fault !== 'zone-outage' || capabilities.includes('ec2')),
  )
}

/** The scenario's needs that the target doesn't meet, each as the end of "needs …". */
export function unmetNeeds(
  info: ScenarioInfo,
  target: Pick<
    TargetDescription,
    'capabilities' | 'missing' | 'kind' | 'impossible' | 'freezesBecause' | 'cutsOffBecause'
  > & { readonly zones: readonly { readonly nodes: readonly unknown[] }[] },
): string[] {
  const { zones = 0, nodesPerZone = 0, capabilities = [] } = info.options.needs ?? {}
  const unmet: string[] = []
  const usable = target.zones.filter((zone) => zone.nodes.length > 0)
  if (usable.length < zones) {
    unmet.push(`${zones} zones with a usable node (the target has ${usable.length})`)
  }
  const smallest = Math.min(...usable.map((zone) => zone.nodes.length))
  if (nodesPerZone > 0 && (usable.length === 0 || smallest < nodesPerZone)) {
    unmet.push(
      `${nodesPerZone} nodes in each zone (the smallest has ${usable.length ? smallest : 0})`,
    )
  }
  const { faults = [] } = info.options
  const ofFaults = faults
    .filter((fault) => declarationOf(fault).targets.includes(target.kind))
    .flatMap((fault) => faultOn(fault, methodsOf(target)).needs)
  for (const capability of new Set([...capabilities, ...ofFaults])) {
    if (!target.capabilities.includes(capability)) {
      const why = target.missing?.[capability] ?? `target ${target.kind} lacks it`
      unmet.push(`the capability ${capability} (${why})`)
    }
  }
  const ruledOut = faults.flatMap((fault) => {
    const { targets } = declarationOf(fault)
    const why = targets.includes(target.kind)
      ? target.impossible?.[fault]
      : `only the ${targets.join(' or ')} target has it`
    return why === undefined ? [] : `the fault ${fault} (${why})`
  })
  if (ruledOut.length > 0) {
    unmet.push(...ruledOut)
  } else if (
    target.freezesBecause &&
    faults.includes('zone-outage') &&
    capabilities.includes('ec2')
  ) {
    unmet.push(`a real power cut (${target.freezesBecause})`)
  } else if (
    target.cutsOffBecause &&
    faults.includes('zone-outage') &&
    trialKindOf(info) !== TRIAL_KINDS.outage &&
    !info.options.forHeadroom
  ) {
    unmet.push(`an outage that stops the servers (${target.cutsOffBecause})`)
  }
  return unmet
}
