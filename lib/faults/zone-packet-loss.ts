import { PreflightError, UnmetNeedError } from '../base/model/errors.ts'
import type { Zone } from '../base/model/target.ts'
import { LINK_FAULT, type LinkFault, nodeNames, planWitnesses } from './lossy-links.ts'

export interface PacketLossParams {
  readonly zone: Zone
  /** All zones of the target. */
  readonly zones: readonly Zone[]
  /** From 1 to 99. The default is 15, as in the scenario "Traffic Slowdown" of AWS FIS. */
  readonly lossPercent?: number
  /** The name of the only zone to which packets are lost. Default: all other zones. */
  readonly towards?: string
}

/**
 * Drops a share of the packets that leave a zone for other zones. Those that enter it all arrive,
 * so the same share of round trips fails, whichever side begins.
 */
export const zonePacketLoss: LinkFault<PacketLossParams> = {
  ...LINK_FAULT,
  name: 'zone-packet-loss',
  does: 'drops a share of the packets from a zone to other zones, by a privileged pod on each of its nodes that adds firewall rules',
  reach: 'zone',
  trial: ({ zones }) => ({ zone: zones[0], zones }),
  plan: async (view, { zone, zones, lossPercent = 15, towards }) => {
    if (!Number.isFinite(lossPercent) || lossPercent < 1 || lossPercent > 99) {
      throw new PreflightError(`lossPercent must be a number from 1 to 99, not ${lossPercent}.`, {
        hint: 'To drop all packets between two zones, use faults.cutBetween().',
      })
    }
    const others = zones.filter(({ name, nodes }) => name !== zone.name && nodes.length > 0)
    if (others.length === 0 || zone.nodes.length === 0) {
      throw new UnmetNeedError(`needs a usable node in ${zone.name} and in another zone`)
    }
    const receivers = others.filter(({ name }) => name === (towards ?? name))
    if (receivers.length === 0) {
      const names = others.map(({ name }) => name).join(', ')
      throw new PreflightError(`towards must be one of the other zones (${names}), not ${towards}.`)
    }
    const subject = `zone/${zone.name}`
    const from = nodeNames(zone)
    const links = [{ from, to: nodeNames(...receivers) }]
    return {
      subject,
      text: `Drop ${lossPercent} % of the packets from zone ${zone.name} to ${receivers.map(({ name }) => name).join(', ')}.`,
      touches: [subject, ...from.map((node) => `node/${node}`)],
      lossPercent,
      links,
      witnessed: await planWitnesses(view, links, [zone, ...others]),
    }
  },
}
