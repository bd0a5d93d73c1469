import { PreflightError, UnmetNeedError } from '../base/model/errors.ts'
import type { Zone } from '../base/model/target.ts'
import { LINK_FAULT, type LinkFault, nodeNames, planWitnesses } from './lossy-links.ts'

export interface LinkCutParams {
  readonly between: readonly [Zone, Zone]
  /** All zones of the target. */
  readonly zones: readonly Zone[]
}

/**
 * Drops all packets between two zones. Both still reach every other zone and the API server.
 *
 * The nodes of both zones drop what they get from the other. With rules on one side only, open
 * connections would still deliver data the other way, and a new pod would get through until its
 * address is known.
 */
export const zoneLinkCut: LinkFault<LinkCutParams> = {
  ...LINK_FAULT,
  name: 'zone-link-cut',
  does: 'drops all packets between two zones, by a privileged pod on each of their nodes that adds firewall rules',
  reach: 'zones',
  trial: ({ zones }) => ({ between: [zones[0], zones[1]], zones }),
  plan: async (view, { between, zones }) => {
    const [one, other] = between
    if (one.name === other.name) {
      throw new PreflightError(`A cut needs two different zones, but both are ${one.name}.`)
    }
    const empty = between.find(({ nodes }) => nodes.length === 0)
    if (empty) throw new UnmetNeedError(`needs a usable node in ${empty.name}`)
    const links = [
      { from: nodeNames(one), to: nodeNames(other) },
      { from: nodeNames(other), to: nodeNames(one) },
    ]
    const subjects = between.map(({ name }) => `zone/${name}`)
    const rest = zones.filter(({ name }) => name !== one.name && name !== other.name)
    return {
      subject: subjects.join(', '),
      text: `Drop all packets between the zones ${one.name} and ${other.name}.`,
      touches: [...subjects, ...nodeNames(...between).map((node) => `node/${node}`)],
      lossPercent: 100,
      links,
      witnessed: await planWitnesses(view, links, [...between, ...rest]),
    }
  },
}
