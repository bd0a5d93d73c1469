import { parsed } from '../../base/model/fact.ts'
import type { OutlinedDatabase } from './outline.ts'
import type { Mode } from './system.ts'

/** Takes roles, racks and fixes from an outline, whose pods have no settings to read. */
export function outlineMode({ outline, groups }: OutlinedDatabase): Mode {
  const { needsMajority, isSharded, sizeField, spreadFix } = outline
  const sizeOf = (key: 'votes' | 'hasData'): number =>
    outline.groups.reduce((sum, { count, role }) => sum + (role?.[key] === false ? 0 : count), 0)
  const hasBadSize =
    sizeOf('hasData') < (isSharded ? 3 : 2) ||
    (needsMajority && [1, 2, 4].includes(sizeOf('votes')))
  return {
    decides: needsMajority ? 'majority' : 'unknown',
    roleOf: ({ pods }) => parsed(groups.get(pods[0]?.workload ?? '')?.role ?? {}),
    read: () => ({
      ...(isSharded && { sharding: { racksFix: spreadFix } }),
      rackOf: ({ owner }) => groups.get(owner.name)?.rack,
      fixes: {
        threeZones: `${hasBadSize ? `Ask for 3 or 5 pods in ${sizeField}. ` : ''}${spreadFix}`,
        spread: spreadFix,
        replicate: `Ask for 3 pods in ${sizeField}, and spread them over the zones. If it may stop, give the reason in its annotation zonefall.io/accept-single-pod.`,
      },
    }),
  }
}
