import { setTimeout as sleep } from 'node:timers/promises'
import { randomLetters } from '../base/std/ids.ts'
import { messageOf } from '../base/std/message-of.ts'
import type { FaultContext, FaultEffect } from './fault.ts'
import { FIREWALL_PROGRAM } from './isolated-nodes.ts'
import { addressesOn, type NodeAddresses, podAddressesOn } from './node-addresses.ts'
import {
  maxSecondsOf,
  programEnded,
  type ProgramPod,
  runOnNodes,
  sendInput,
} from './node-programs.ts'

const REFRESH_MS = 1000
/** With an older list of addresses, a new pod may have escaped the fault for too long. */
const STALE_MS = 20_000

/** The packets from some nodes and their pods to other nodes and their pods. */
export interface Link {
  readonly from: readonly string[]
  readonly to: readonly string[]
}

interface Drops {
  readonly links: readonly Link[]
  readonly lossPercent: number
  /** More settings for the nodes' program, such as a delay in place of the loss. */
  readonly variables?: Readonly<Record<string, string>>
  readonly cpu?: string
}

/** The privileged pods that drop packets. */
export interface Droppers extends FaultEffect {
  /** Ends the updates of their lists of addresses, and says why the fault had a gap, if it had. */
  readonly stopUpdates: () => Promise<string | undefined>
}

/** A link with its pods, and the addresses that they have got. */
interface DroppedLink extends Link {
  readonly pods: readonly ProgramPod[]
  addresses?: NodeAddresses
}

/**
 * Drops a share of the packets on each link, by a privileged pod on each node that sends them. The
 * pods learn the address of each new pod for as long as they run. At 100 %, they drop the packets
 * of the opposite direction, so a cut needs both links.
 *
 * @param action for the journal
 */
export async function dropPackets(
  context: FaultContext,
  { links, lossPercent, variables, cpu }: Drops,
  action: string,
): Promise<Droppers> {
  const { cluster, namespace, log } = context
  const dropped = links.map(({ from, to }): DroppedLink => {
    const pods = from.map((node) => ({ node, pod: `zonefall-drop-${randomLetters(6)}` }))
    return { from, to, pods }
  })
  const pods = dropped.flatMap((link) => link.pods)
  const input = async (): Promise<(node: string) => string> => {
    for (const link of dropped) link.addresses = await addressesOn(cluster, link.to)
    return (node) => asInput(dropped.find(({ from }) => from.includes(node))?.addresses)
  }
  const maxSeconds = maxSecondsOf(context)
  const env = Object.entries({ ...variables, LOSS_PERCENT: String(lossPercent) }).map(
    ([name, value]) => ({ name, value }),
  )
  const program = {
    file: FIREWALL_PROGRAM,
    done: 'made to drop packets',
    maxSeconds,
    env,
    input,
    cpu,
  }
  const { id } = await log.change(
    { action, undo: { kind: 'thaw-nodes', namespace, pods, nodesStayReady: true } },
    () => runOnNodes(context, program, pods),
  )
  const stop = new AbortController()
  const updating = keepUpdated(context, dropped, stop.signal)
  const stopUpdates = (): Promise<string | undefined> => {
    stop.abort()
    return updating
  }
  return { changes: [id], stopUpdates }
}

function asInput(addresses: NodeAddresses | undefined): string {
  const { ofNodes = [], ofPods = [] } = addresses ?? {}
  return `${ofNodes.join(' ')}\n${ofPods.join(' ')}`
}

/**
 * Updates the lists until the signal, or until one of the pods has ended. It keeps no process alive.
 *
 * @returns why the fault had a gap, if it had
 */
async function keepUpdated(
  context: FaultContext,
  links: readonly DroppedLink[],
  signal: AbortSignal,
): Promise<string | undefined> {
  const pods = links.flatMap((link) => link.pods)
  let updatedMs = performance.now()
  let why = 'the API server was slow'
  while (!signal.aborted) {
    await sleep(REFRESH_MS, undefined, { ref: false, signal }).catch(() => undefined)
    try {
      const ended = await programEnded(context, pods)
      if (ended !== undefined) return ended
      for (const link of links) await update(context, link)
      if (performance.now() - updatedMs <= STALE_MS) updatedMs = performance.now()
    } catch (error) {
      why = messageOf(error)
    }
    if (performance.now() - updatedMs > STALE_MS) {
      return `New pods may have escaped the fault, because its list of addresses was not updated for ${STALE_MS / 1000} s: ${why}`
    }
  }
  return undefined
}

async function update(context: FaultContext, link: DroppedLink): Promise<void> {
  const { ofNodes = [] } = link.addresses ?? {}
  const addresses = { ofNodes, ofPods: await podAddressesOn(context.cluster, link.to, ofNodes) }
  const input = asInput(addresses)
  if (input === asInput(link.addresses)) return
  await Promise.all(link.pods.map(({ pod }) => sendInput(context, pod, input)))
  link.addresses = addresses
}
