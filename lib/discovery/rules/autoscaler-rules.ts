/** The other rules judge the number of pods that a workload has now. An autoscaler changes it. */
import { isCertain } from '../../base/model/fact.ts'
import { zonesOf } from '../../base/model/topology.ts'
import type { Autoscaler } from '../topology/autoscalers.ts'
import type { Member, Part } from '../topology/parts.ts'
import type { Finding, Rule, Subject } from '../topology/rule.ts'

export const AUTOSCALED: Rule = {
  id: 'autoscaled',
  severity: 'medium',
  isDoubt: true,
  isSurveyOnly: true,
  summary:
    "In files, a HorizontalPodAutoscaler or KEDA's ScaledObject may leave a database or its proxy in too few zones. Low if it may change the number of voters, or add servers that ignore zones.",
  find(subject) {
    const { parts, proxies, around } = subject
    const scaled = [...parts, ...proxies].flatMap((part) =>
      (around.view.autoscalers ?? [])
        .filter((autoscaler) => scales(autoscaler, part))
        .map((autoscaler) => ({ part, autoscaler })),
    )
    // A StatefulSet loses the pods with the highest ordinals.
    const removed = new Set(
      scaled.flatMap(({ part, autoscaler: { min, max, scalesDown } }) => {
        const fewest = scalesDown ? min : max
        return Number.isNaN(fewest) ? [] : part.members.slice(fewest)
      }),
    )
    return scaled.flatMap(({ part, autoscaler }) => judge(subject, part, autoscaler, removed))
  },
}

function scales({ namespace, target }: Autoscaler, { shared, kind, name }: Part): boolean {
  return (
    namespace === shared.namespace &&
    target.name === name &&
    target.kind.toLowerCase() === kind.toLowerCase()
  )
}

function judge(
  { name, mode, voters, servers, proxies, topology: { sharding } }: Subject,
  part: Part,
  autoscaler: Autoscaler,
  removed: ReadonlySet<Member>,
): Finding[] {
  const { min, max, scalesDown, minField, idleField } = autoscaler
  const title = `${autoscaler.kind} ${autoscaler.name}`
  const count = part.members.length
  const groups: readonly (readonly [pods: readonly Member[], zones: number])[] = proxies.includes(
    part,
  )
    ? [[part.members, 2]]
    : [
        [voters, 3],
        [servers, mode.decides === 'copies' || (sharding && !sharding.isOneCopyEnough) ? 3 : 2],
      ]
  const tooFew = groups.find(
    ([pods, zones]) =>
      part.members.some((one) => removed.has(one) && pods.includes(one)) &&
      zonesOf(pods.filter((one) => !removed.has(one))).length <
        Math.min(zones, zonesOf(pods).length),
  )
  if (tooFew) {
    const left = part.members.filter((one) => !removed.has(one)).length
    const [, zones] = tooFew
    const enough = left < zones ? Math.min(count, zones) : count
    return [
      {
        reason: `${title} may scale ${part.name} down to ${left} of its ${count} pods. Then the loss of one zone can stop ${name}.`,
        fix: `Remove ${title}, or set its ${minField} to at least ${enough}${idleField ? `, with no ${idleField}` : ''}.`,
      },
    ]
  }
  const isFixed = max === count && (min === count || !scalesDown)
  const isZoneAware = sharding?.isZoneAware?.value === true && isCertain(sharding.isZoneAware)
  const hasOneOf = (pods: readonly Member[]): boolean =>
    part.members.some((one) => pods.includes(one))
  const countDecides = hasOneOf(voters) || (hasOneOf(servers) && sharding && !isZoneAware)
  if (!Number.isNaN(min) && (isFixed || !countDecides)) return []
  return [
    {
      severity: 'low',
      reason: `${title} may change the number of pods of ${part.name}, and another number than ${count} may not survive the loss of a zone.`,
      fix: `Remove ${title}, or survey the manifests with each number of pods that it allows.`,
    },
  ]
}
