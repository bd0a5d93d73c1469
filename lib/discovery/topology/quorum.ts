import { isPodReady } from '../../cluster/kube/pod-state.ts'
import type { PlacedPod } from '../../base/model/topology.ts'
import type { Layout } from './layout.ts'
import type { Member } from './parts.ts'
import { labelsOf } from './settings.ts'

export function isReady({ pod }: Member): boolean {
  return pod !== undefined && isPodReady(pod)
}

export function placedPod(member: Member): PlacedPod {
  const { name, zone, pod } = member
  return { name, zone, isReady: isReady(member), node: pod?.spec?.nodeName }
}

/**
 * Whether the pods that are left are a quorum. If the system doesn't say, parts may be shards: then
 * more than half of the pods of each must be left. Or they are racks, which have a copy of all data
 * each: then it is enough that more than half of the parts are whole.
 */
export function isQuorum(
  { mode, parts, voters, servers }: Layout,
  isLeft: (member: Member) => boolean,
): boolean {
  const isMost = (members: readonly Member[]): boolean =>
    members.filter(isLeft).length * 2 > members.length
  if (mode.decides === 'kubernetes' && servers.length > 0) return servers.some(isLeft)
  if (voters.length > 0) return isMost(voters)
  const used = parts.filter(({ members }) => members.length > 0)
  const whole = used.filter(({ members }) => members.every(isLeft))
  return used.every(({ members }) => isMost(members)) || whole.length * 2 > used.length
}

/** The member that labels name as the primary. A fixed one without a label is called so, or is the first pod. */
export function primaryMember({ mode, servers }: Layout): Member | undefined {
  const labelled = servers.find((member) =>
    Object.entries(labelsOf(member)).some(
      ([key, value]) => /(role|component)$/i.test(key) && /^(primary|master)$/.test(value),
    ),
  )
  if (labelled || mode.decides !== 'fixed') return labelled
  return servers.find(({ name }) => /-(primary|master|leader|source)-/.test(name)) ?? servers[0]
}
