import { z } from 'zod'
import { InconclusiveError, UnmetNeedError } from '../base/model/errors.ts'
import type { Zone } from '../base/model/target.ts'
import { messageOf } from '../base/std/message-of.ts'
import { pollOrLast } from '../base/std/poll.ts'
import { probeInPod } from '../cluster/kube/streams/exec.ts'
import type { Fault, FaultContext, FaultEffect, FaultPlan } from './fault.ts'
import { LINK_FAULT, type LinksPlan, nodeNames, planWitnesses } from './lossy-links.ts'
import { type Droppers, dropPackets } from './packet-dropper.ts'
import { PACKET_HOLDER } from './packet-holder.ts'
import { startWitnesses, WITNESS_PORT } from './witnesses.ts'
import { thawedEarly } from './node-programs.ts'

export interface DelayParams {
  readonly zone: Zone
  /** All zones of the target. */
  readonly zones: readonly Zone[]
  /** Default: 200. */
  readonly latencyMs?: number
}

export interface DelayPlan extends FaultPlan, Pick<LinksPlan, 'links' | 'witnessed'> {
  readonly zone: string
  readonly latencyMs: number
}

/** The names of the witnesses in the zone, and the addresses of the others. */
interface Witnesses extends FaultEffect {
  readonly inside: readonly string[]
  readonly outside: readonly string[]
}

/**
 * Prints the fastest of ten round trips to each address, or null without an answer. A busy node slows
 * some packets, but a delay slows all.
 */
const PROBE = `const trip = (address, afterMs) => new Promise((done) => setTimeout(() => {
  const socket = new dgram.Socket('udp' + net.isIP(address)).on('error', () => {})
  const sentMs = performance.now()
  socket.on('message', () => done(performance.now() - sentMs)).send('?', ${WITNESS_PORT}, address)
  setTimeout(done, 4000, Infinity)
}, afterMs))
const fastest = async (address) =>
  Math.round(Math.min(...await Promise.all(Array.from({ length: 10 }, (_, at) => trip(address, 30 * at)))))
Promise.all(process.argv.slice(1).map(fastest))
  .then((all) => process.stdout.write(JSON.stringify(all), () => process.exit()))`

/**
 * Holds each packet that leaves a zone for the other zones. So each round trip takes that much
 * longer, whichever side begins. Its pods, rules and timer are those of a packet loss.
 */
export const zoneDelay: Fault<DelayParams, DelayPlan, Witnesses & Droppers> = {
  ...LINK_FAULT,
  name: 'zone-delay',
  does: 'delays the packets from a zone to other zones, by a privileged pod on each of its nodes that adds firewall rules',
  reach: 'zone',
  trial: ({ zones }) => ({ zone: zones[0], zones }),
  plan: async (view, { zone, zones, latencyMs = 200 }) => {
    const others = zones.filter(({ name, nodes }) => name !== zone.name && nodes.length > 0)
    if (others.length === 0 || zone.nodes.length === 0) {
      throw new UnmetNeedError(`needs a usable node in ${zone.name} and in another zone`)
    }
    const subject = `zone/${zone.name}`
    const from = nodeNames(zone)
    const links = [{ from, to: nodeNames(...others) }]
    return {
      subject,
      text: `Delay the packets from zone ${zone.name} to the other zones by ${latencyMs} ms.`,
      touches: [subject, ...from.map((node) => `node/${node}`)],
      zone: zone.name,
      latencyMs,
      links,
      witnessed: await planWitnesses(view, links, [zone, ...others]),
    }
  },
  inject: async (context, plan) => {
    const { zone, links, latencyMs } = plan
    const witnesses = await placeWitnesses(context, plan)
    await requireTrips(context, witnesses, 'Before the delay', undelayed(plan))
    const variables = { DELAY_MS: String(latencyMs), HOLDER: PACKET_HOLDER }
    const action = `delay the packets from ${zone} by ${latencyMs} ms`
    const rules = await dropPackets(
      context,
      { links, lossPercent: 100, variables, cpu: '200m' },
      action,
    )
    return { ...witnesses, ...rules, changes: [...witnesses.changes, ...rules.changes] }
  },
  observe: async (context, plan, effect) => {
    const roundTripsMs = await requireTrips(context, effect, 'With the delay', delayed(plan))
    return {
      text: `A round trip between ${plan.zone} and the other zones takes at least ${Math.min(...roundTripsMs)} ms.`,
      data: { roundTripsMs },
    }
  },
  endedEarly: (context, _plan, effect) => thawedEarly(context, [], effect),
  proveAgain: async (context, plan, effect) =>
    (await effect.stopUpdates()) ??
    requireTrips(context, effect, 'At the end of the delay', delayed(plan)).then(
      () => undefined,
      messageOf,
    ),
  // The heal has deleted the first witnesses.
  recovered: async (context, plan) => {
    const witnesses = await placeWitnesses(context, plan)
    await requireTrips(context, witnesses, 'After the heal', undelayed(plan))
    await context.takeBack(witnesses.changes)
  },
}

type Range = readonly [minMs: number, maxMs: number]

function delayed({ latencyMs }: DelayPlan): Range {
  return [latencyMs, 1.25 * latencyMs + 10]
}

function undelayed({ latencyMs }: DelayPlan): Range {
  return [0, latencyMs / 2]
}

async function placeWitnesses(
  context: FaultContext,
  { witnessed, zone }: DelayPlan,
): Promise<Witnesses> {
  const places = witnessed.map(({ node }) => ({ nodeName: node }))
  // With the usual tiny request, a busy node leaves them too little CPU time to measure.
  const { changes, pods } = await startWitnesses(context, places, '100m')
  return {
    changes,
    inside: pods.filter((_, at) => witnessed[at]?.zone === zone).map(({ name }) => name),
    outside: pods.filter((_, at) => witnessed[at]?.zone !== zone).map(({ address }) => address),
  }
}

/**
 * Measures until all round trips are in the range, because rules and new pods take a moment to work.
 *
 * @throws InconclusiveError if one stays outside
 */
async function requireTrips(
  { cluster, namespace }: FaultContext,
  { inside, outside }: Witnesses,
  when: string,
  [minMs, maxMs]: Range,
): Promise<number[]> {
  const command = ['node', '--eval', PROBE, ...outside]
  const measure = async (pod: string): Promise<number[]> => {
    const said = await probeInPod(cluster, { namespace, pod, container: 'witness', command })
    if (said.exitCode === 0)
      return z.array(z.number().catch(Infinity)).parse(JSON.parse(said.stdout))
    throw new InconclusiveError(`Pod ${pod} could not measure the delay: ${said.stderr.trim()}`)
  }
  const isOff = (ms: number): boolean => ms < minMs || ms > maxMs
  const trips = await pollOrLast(
    { what: 'the witnesses to measure the expected delay', budget: 'stateVisible' },
    async () => (await Promise.all(inside.map(measure))).flat(),
    (all) => !all.some(isOff),
  )
  const off = trips.find(isOff)
  if (off === undefined) return trips
  const seen =
    off === Infinity ? 'got no answer' : `took ${off} ms instead of ${minMs} to ${maxMs} ms`
  throw new InconclusiveError(`${when}, a round trip between the zones ${seen}.`)
}
