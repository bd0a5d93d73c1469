import { awaitHeartbeats, readHeartbeats } from '../cluster/kube/node-heartbeat.ts'
import { isNodeReady, readNodes } from '../cluster/kube/node-state.ts'
import { InconclusiveError, UnmetNeedError } from '../base/model/errors.ts'
import type { Zone } from '../base/model/target.ts'
import { firstFew } from '../base/std/list-of.ts'
import { pollOrLast } from '../base/std/poll.ts'
import type { Fault, FaultContext, FaultPlan, FaultView, Observation } from './fault.ts'
import {
  deviationsOf,
  type Measurement,
  measureLoss,
  type Path,
  percentLost,
} from './measure-loss.ts'
import { type Droppers, dropPackets, type Link } from './packet-dropper.ts'
import { startWitnesses, WITNESS_PORT } from './witnesses.ts'
import { thawedEarly } from './node-programs.ts'

const PODS = ['zonefall-drop-*', 'zonefall-witness-*'] as const

/** The plan of a fault that drops packets between zones. */
export interface LinksPlan extends FaultPlan {
  readonly lossPercent: number
  readonly links: readonly Link[]
  /** A witness runs on each node that drops packets, and on one node of each other zone. */
  readonly witnessed: readonly { readonly node: string; readonly zone: string }[]
}

/** Paths with their protocol, and what they lose without a fault. */
interface Baseline {
  readonly paths: readonly Path[]
  readonly before: Measurement
}

interface LinksEffect extends Droppers {
  readonly paths: readonly Path[]
  /** The nodes whose witness could not connect to the API server even before the fault. */
  readonly withoutApi: readonly string[]
}

/**
 * The common part of the faults that drop packets between zones. A privileged pod on each sending
 * node adds firewall rules, which end by themselves. Witnesses measure the loss before the fault,
 * at its start, at its end and after the heal.
 */
export const LINK_FAULT = {
  hits: 'nodes',
  needs: ['outage'],
  needsRootPods: true,
  calls: [
    ['kubernetes', 'create pods', ...PODS],
    ['kubernetes', 'create pods/exec', ...PODS],
    ['kubernetes', 'delete pods', ...PODS],
    ['kubernetes', 'create pods/eviction', 'zonefall-drop-*'],
  ],
  closesNodesBy: 'nothing',
  hint: 'Do the kubelets reach the API server through another zone, on an unusual port?',
  inject: async (context, plan) => {
    const { changes, paths: placed } = await placePaths(context, plan)
    const { paths, before } = await findProtocol(context, placed)
    const wrong = deviationsOf(before.paths)
    if (wrong.length > 0) {
      throw new UnmetNeedError(
        `A loss of packets could not be proven: even before the fault, ${firstFew(wrong, 2)}. Is an earlier fault still active on these paths? Does a NetworkPolicy or a security group block port ${WITNESS_PORT}, for both UDP and TCP, between zonefall's pods?`,
        { kind: 'ineffective-fault' },
      )
    }
    const senders = plan.links.flatMap(({ from }) => from)
    const action = `drop ${plan.lossPercent} % of the packets between zones on ${senders.join(', ')}`
    const { stopUpdates, changes: rules } = await dropPackets(context, plan, action)
    return { changes: [...changes, ...rules], stopUpdates, paths, withoutApi: before.withoutApi }
  },
  observe: observeLoss,
  endedEarly: (context, _plan, effect) => thawedEarly(context, [], effect),
  proveAgain: async (context, _plan, { stopUpdates, paths }) =>
    (await stopUpdates()) ?? (await whyWeakened(context, paths)),
  // The heal has deleted the first witnesses.
  recovered: async (context, plan) => {
    const { changes, paths } = await placePaths(context, plan)
    const wrong = deviationsOf((await findProtocol(context, paths)).before.paths)
    await context.takeBack(changes)
    if (wrong.length > 0) throw new InconclusiveError(`After the heal, ${firstFew(wrong, 2)}.`)
  },
} satisfies Partial<Fault<unknown, LinksPlan, LinksEffect>>

export type LinkFault<Params> = Fault<Params, LinksPlan, LinksEffect>

export function nodeNames(...zones: readonly Zone[]): string[] {
  return zones.flatMap(({ nodes }) => nodes.map(({ name }) => name))
}

/**
 * Chooses the nodes of the witnesses.
 *
 * @throws InconclusiveError if a node that must drop packets is not Ready, or no receiver is
 */
export async function planWitnesses(
  { cluster }: FaultView,
  links: readonly Link[],
  zones: readonly Zone[],
): Promise<LinksPlan['witnessed']> {
  const ready = (await readNodes(cluster, nodeNames(...zones)))
    .filter((node) => isNodeReady(node))
    .map(({ metadata }) => metadata?.name)
  const senders = links.flatMap(({ from }) => from)
  const silent = links.flatMap(({ to }) => (to.some((node) => ready.includes(node)) ? [] : to))
  const lost = new Set([...senders.filter((node) => !ready.includes(node)), ...silent])
  if (lost.size > 0) throw new InconclusiveError(`Not Ready: ${[...lost].join(', ')}.`)
  return zones.flatMap((zone) =>
    nodeNames(zone)
      .filter((node) => ready.includes(node))
      .filter((node, index) => index === 0 || senders.includes(node))
      .map((node) => ({ node, zone: zone.name })),
  )
}

/** Starts the witnesses. A path leads from each sending node to the first one of each other zone. */
async function placePaths(
  context: FaultContext,
  { witnessed, links, lossPercent }: LinksPlan,
): Promise<{ readonly changes: readonly string[]; readonly paths: readonly Path[] }> {
  const places = witnessed.map(({ node }) => ({ nodeName: node }))
  const { changes, pods } = await startWitnesses(context, places)
  const all = witnessed.flatMap(({ node, zone }, index) => {
    const pod = pods[index]
    return pod ? { ...pod, node, zone } : []
  })
  const firsts = all.filter((one) => one === all.find(({ zone }) => zone === one.zone))
  const paths = links.flatMap((link) =>
    all
      .filter(({ node }) => link.from.includes(node))
      .flatMap((from) =>
        firsts
          .filter(({ zone }) => zone !== from.zone)
          .map((to) => ({ from, to, wantedPercent: link.to.includes(to.node) ? lossPercent : 0 })),
      ),
  )
  return { changes, paths }
}

/**
 * Waits until the paths lose nothing. UDP is cheaper to measure, but the security group of
 * Terraform's EKS module lets only TCP and DNS pass between nodes.
 */
function findProtocol(context: FaultContext, placed: readonly Path[]): Promise<Baseline> {
  const measure = async (overTcp: boolean): Promise<Baseline> => {
    const paths = placed.map((path) => ({ ...path, overTcp }))
    const lossless = placed.map((path) => ({ ...path, overTcp, wantedPercent: 0 }))
    return { paths, before: await measureLoss(context, lossless) }
  }
  return pollOrLast(
    { what: 'the witnesses to reach each other', budget: 'stateVisible' },
    async () => {
      // TCP comes first, so that a witness that is just starting doesn't rule UDP out.
      const [tcp, udp] = [await measure(true), await measure(false)]
      return isLossless(udp) ? udp : tcp
    },
    isLossless,
  )
}

function isLossless({ before }: Baseline): boolean {
  return deviationsOf(before.paths).length === 0
}

/**
 * Measures again while the result is off, because rules and new pods take a moment to work.
 *
 * @param withoutApi only the witnesses on these nodes may fail to reach the API server
 */
function measureUntilRight(
  context: FaultContext,
  paths: readonly Path[],
  withoutApi: readonly string[],
): Promise<Measurement> {
  return pollOrLast(
    { what: 'the witnesses to measure the expected loss', budget: 'stateVisible' },
    () => measureLoss(context, paths),
    (found) =>
      deviationsOf(found.paths).length === 0 &&
      found.withoutApi.every((node) => withoutApi.includes(node)),
  )
}

async function observeLoss(
  context: FaultContext,
  { witnessed }: LinksPlan,
  effect: LinksEffect,
): Promise<Observation> {
  const { cluster } = context
  const heartbeats = await readHeartbeats(cluster)
  const { paths, withoutApi } = await measureUntilRight(context, effect.paths, effect.withoutApi)
  const lossy = paths.filter(({ wantedPercent }) => wantedPercent > 0)
  const sound = paths.filter(({ wantedPercent }) => wantedPercent === 0)
  const wrong = [
    ...deviationsOf(paths),
    ...withoutApi
      .filter((node) => !effect.withoutApi.includes(node))
      .map((node) => `a pod on ${node} no longer reaches the API server`),
  ]
  if (wrong.length > 0) {
    throw new UnmetNeedError(
      `The fault doesn't act as it should on this cluster: ${firstFew(wrong, 2)}. The network plug-in may bypass iptables, or wrap packets in a tunnel that zonefall doesn't know.`,
      { kind: 'ineffective-fault' },
    )
  }
  const nodes = witnessed.map(({ node }) => node)
  await awaitHeartbeats(cluster, nodes, heartbeats)
  const lost = (await readNodes(cluster, nodes)).filter((node) => !isNodeReady(node))
  if (lost.length > 0) {
    const names = lost.map(({ metadata }) => metadata?.name).join(', ')
    throw new InconclusiveError(`The nodes should stay Ready, but these don't: ${names}.`)
  }
  const measuredPercent = percentLost(lossy)
  const spared = new Set(sound.map(({ to }) => witnessed.find(({ node }) => node === to)?.zone))
  return {
    text: [
      `${measuredPercent} % of the test packets between the zones are lost.`,
      ...(spared.size === 0 ? [] : [`Those to ${[...spared].join(', ')} still arrive.`]),
      'The nodes reach the API server, and are Ready.',
    ].join(' '),
    data: { measuredPercent, paths, ready: nodes },
  }
}

/** Checks that the rules still act at the end: something may have reset the nodes' firewalls. */
async function whyWeakened(
  context: FaultContext,
  paths: readonly Path[],
): Promise<string | undefined> {
  const lossy = paths.filter(({ wantedPercent }) => wantedPercent > 0)
  const weak = (await measureLoss(context, lossy)).paths.filter(
    (path) => percentLost([path]) < path.wantedPercent,
  )
  const [wrong] = deviationsOf(weak)
  return wrong && `The fault had weakened before it was healed: ${wrong}.`
}
