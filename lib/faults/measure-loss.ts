import { z } from 'zod'
import { probeInPod } from '../cluster/kube/streams/exec.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import type { FaultContext } from './fault.ts'
import { WITNESS_PORT } from './witnesses.ts'

/**
 * Sends UDP packets to other witnesses, 400 a second to each, and counts those that come back. It
 * waits for late ones, because a busy node loses none. It also connects to the API server.
 *
 * Over TCP it counts handshakes, half as fast. Linux repeats a lost packet after a second, so a
 * handshake must end sooner. `setImmediate` lets a busy process see those that did.
 */
const PROBE = `const paths = JSON.parse(process.argv[1])
const sleep = (ms) => new Promise((done) => setTimeout(done, ms))
const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env
const api = new Promise((done) => {
  net.connect({ host, port, timeout: 3000 }, () => done(true))
    .on('error', () => done(false)).on('timeout', () => done(false))
})
const shakeHands = (host) => new Promise((done) => {
  const end = (isLost) => { socket.destroy(); done(isLost) }
  const socket = net.connect({ host, port: ${WITNESS_PORT} }, () => end(false)).on('error', () => end(true))
  setTimeout(() => setImmediate(end, true), 600)
})
const countHandshakes = async (address, packets) => {
  const tries = []
  while (tries.push(shakeHands(address)) < packets) if (tries.length % 5 === 0) await sleep(25)
  return (await Promise.all(tries)).filter(Boolean).length
}
const count = async ({ address, packets, overTcp }) => {
  if (overTcp) return countHandshakes(address, packets)
  const socket = new dgram.Socket({ type: 'udp' + net.isIP(address), recvBufferSize: 1 << 22 })
  const back = new Set()
  socket.on('message', (data) => back.add(String(data))).on('error', () => {})
  for (let sent = 1; sent <= packets; sent++) {
    socket.send(String(sent), ${WITNESS_PORT}, address, () => {})
    if (sent % 10 === 0) await sleep(25)
  }
  for (let waits = 0; waits < 20 && back.size < packets; waits++) await sleep(50)
  return packets - back.size
}
Promise.all([api, ...paths.map(count)]).then(([reachesApi, ...lost]) =>
  process.stdout.write(JSON.stringify({ reachesApi, lost }), () => process.exit()))`

const answerSchema = z.object({ reachesApi: z.boolean(), lost: z.array(z.int()) })

/** A witness, and the node that it runs on. */
export interface PlacedWitness {
  readonly name: string
  readonly address: string
  readonly node: string
}

/** The round trip between two witnesses. */
export interface Path {
  readonly from: PlacedWitness
  readonly to: PlacedWitness
  /** The share of round trips that should fail. */
  readonly wantedPercent: number
  /** Set where UDP doesn't pass. */
  readonly overTcp?: boolean
}

export interface MeasuredPath {
  /** The names of the nodes. */
  readonly from: string
  readonly to: string
  readonly wantedPercent: number
  readonly sent: number
  readonly lost: number
}

export interface Measurement {
  readonly paths: readonly MeasuredPath[]
  /** The nodes whose witness could not connect to the API server. */
  readonly withoutApi: readonly string[]
}

/**
 * Measures the loss on all paths at once.
 *
 * @throws InconclusiveError if a witness could not be asked
 */
export async function measureLoss(
  { cluster, namespace }: FaultContext,
  paths: readonly Path[],
): Promise<Measurement> {
  const answers = await Promise.all(
    [...Map.groupBy(paths, ({ from }) => from)].map(async ([{ name: pod, node }, own]) => {
      const asked = own.map((path) => ({
        address: path.to.address,
        packets: packetsFor(path),
        overTcp: path.overTcp,
      }))
      const command = ['node', '--eval', PROBE, JSON.stringify(asked)]
      const said = await probeInPod(cluster, { namespace, pod, container: 'witness', command })
      if (said.exitCode !== 0) {
        throw new InconclusiveError(`Pod ${pod} could not measure the loss: ${said.stderr.trim()}`)
      }
      const { reachesApi, lost } = answerSchema.parse(JSON.parse(said.stdout))
      const measured = own.map((path, index) => ({
        from: node,
        to: path.to.node,
        wantedPercent: path.wantedPercent,
        sent: packetsFor(path),
        lost: lost[index] ?? Number.NaN,
      }))
      return { measured, withoutApi: reachesApi ? [] : [node] }
    }),
  )
  return {
    paths: answers.flatMap(({ measured }) => measured),
    withoutApi: answers.flatMap(({ withoutApi }) => withoutApi),
  }
}

/** A share takes many packets to measure, and "all" or "none" only few. */
function packetsFor({ wantedPercent }: Path): number {
  return wantedPercent === 0 || wantedPercent === 100 ? 100 : 1000
}

/**
 * Whether a path loses what it should. A share may be off by four standard deviations: at 15 %,
 * that allows 10.5 to 19.5 %. A sound path may lose one packet of a hundred.
 */
export function isAsWanted({ wantedPercent, sent, lost }: MeasuredPath): boolean {
  const share = wantedPercent / 100
  if (share === 0) return lost <= sent / 100
  return lost > 0 && Math.abs(lost - sent * share) <= 4 * Math.sqrt(sent * share * (1 - share))
}

/** The loss of some paths together, with one decimal. */
export function percentLost(paths: readonly MeasuredPath[]): number {
  const sum = (key: 'sent' | 'lost'): number => paths.reduce((all, path) => all + path[key], 0)
  return Math.round((1000 * sum('lost')) / sum('sent')) / 10
}

/** `from node-a to node-b, 27.6 % are lost in place of 15 %`, for each path that is off. */
export function deviationsOf(paths: readonly MeasuredPath[]): string[] {
  return paths
    .filter((path) => !isAsWanted(path))
    .map(
      (path) =>
        `between ${path.from} and ${path.to}, ${percentLost([path])} % of the packets are lost instead of ${path.wantedPercent} %`,
    )
}
