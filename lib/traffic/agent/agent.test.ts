import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFile, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { cassandraAccess } from '../../databases/cassandra/driver/access.ts'
import { CqlNode } from '../../databases/cassandra/driver/testing/cql-node.ts'
import type { Schedule } from '../../base/model/operation.ts'
import { poll } from '../../base/std/poll.ts'
import { agendaOf, ordersOf } from '../workloads/agenda.ts'
import { completeHistory } from '../workloads/complete-history.ts'
import { Surges } from '../workloads/surges.ts'
import { planOf } from '../workloads/testing/listed.ts'
import type { AgentStatus } from './protocol.ts'
import { RemoteAgent } from './remote/remote-agent.ts'
import type { Transport } from './remote/transport.ts'
import { reservePort } from '../../base/std/testing/reserve-port.ts'

/** The agent as a process of its own, against a node behind a real socket. */
let dir = ''
let port = 0
let node: CqlNode
let child: ChildProcess | undefined

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'zonefall-agent-'))
  node = await CqlNode.listen('127.0.0.1', 0)
  // A port that is free now: the agent's own is the same in every pod.
  port = await reservePort()
})
afterEach(async () => {
  await end('SIGKILL')
  await node[Symbol.asyncDispose]()
  await rm(dir, { recursive: true })
})

function begin(): void {
  child = spawn(
    process.execPath,
    [join(import.meta.dirname, 'testing/cassandra-agent.ts'), 'serve', dir, String(port)],
    {
      stdio: 'inherit',
    },
  )
}

async function end(signal: NodeJS.Signals): Promise<void> {
  if (!child || child.exitCode !== null || child.signalCode !== null) return
  const ended = once(child, 'exit')
  child.kill(signal)
  await ended
}

const direct: Transport = {
  name: 'proxy',
  async call(method, path, body) {
    const answer = await fetch(`http://127.0.0.1:${port}${path}`, {
      method,
      ...(body === undefined ? {} : { body }),
    })
    if (!answer.ok) throw new Error(await answer.text())
    return answer.text()
  },
  close: () => undefined,
}

async function reached(): Promise<RemoteAgent> {
  const agent = new RemoteAgent({ zone: 'a', pod: 'agent-a' }, direct, () =>
    Math.round(performance.now() * 1e6),
  )
  await untilStatus(agent, () => true)
  await agent.compareClocks()
  return agent
}

function untilStatus(agent: RemoteAgent, isSo: (status: AgentStatus) => boolean) {
  return poll({ what: 'the agent', budget: 'stateVisible', intervalMs: 50 }, async () => {
    try {
      const status = await agent.readOn()
      return isSo(status) ? { done: true, value: status } : { done: false, seen: status }
    } catch (error) {
      if (!(error instanceof TypeError)) throw error
      return { done: false, seen: error }
    }
  })
}

const database = () =>
  cassandraAccess('127.0.0.1', node.port, { datacenter: 'dc', consistency: 'QUORUM' })

const schedule = (count: number, everyMs: number, from = 0): Schedule => ({
  process: 'p',
  zone: 'a',
  operations: Array.from({ length: count }, (_, i) => ({
    index: from + i,
    kind: 'insert',
    key: 'set-0',
    value: `p-${from + i}`,
    dueNs: (from + i) * everyMs * 1e6,
  })),
})

const nowRunNs = () => Math.round(performance.now() * 1e6)

test('sends what is due when it is due, once each, and tells it in durable chunks', async () => {
  begin()
  const agent = await reached()
  await agent.load(schedule(20, 20), database())
  const startNs = nowRunNs() + 200e6
  await agent.start(startNs)
  await untilStatus(agent, ({ clients }) => clients[0]?.counts.ok === 20)
  await agent.stop()
  await untilStatus(agent, ({ phase }) => phase === 'stopped')
  await agent.compareClocks()

  const { records, uncertaintyNs, unmeasured } = agent.history.records(agent.clocks, startNs)
  expect(records.map(({ index }) => index).toSorted((a, b) => a - b)).toEqual(
    Array.from({ length: 20 }, (_, i) => i),
  )
  expect(node.received).toHaveLength(20)
  expect(unmeasured).toBe(0)
  for (const { index, dueNs, sentNs, doneNs } of records) {
    expect(Math.abs(dueNs - index * 20e6)).toBeLessThanOrEqual(uncertaintyNs + 1e6)
    expect(sentNs).toBeGreaterThanOrEqual(dueNs)
    expect(doneNs).toBeGreaterThanOrEqual(sentNs)
  }

  // A schedule that is loaded after a stop continues on the same time.
  await agent.load(schedule(3, 20, 1000), database())
  await agent.goOn()
  await untilStatus(agent, ({ clients }) => clients[0]?.nextDueNs !== undefined)
  expect(agent.status?.clients[0]?.nextDueNs).toBe(20_000e6)
}, 30_000)

test('a start that had to be repeated leaves out what is overdue', async () => {
  begin()
  const agent = await reached()
  await agent.load(schedule(3, 4000), database())
  await agent.start(nowRunNs() - 4100e6, true)
  await untilStatus(agent, ({ clients }) => clients[0]?.nextDueNs === undefined)
  await untilStatus(agent, ({ clients }) => clients[0]?.inFlight === 0)
  expect(node.received).toHaveLength(1)
}, 30_000)

test('a killed process is followed by one that tells what was durable and goes on', async () => {
  begin()
  const agent = await reached()
  await agent.load(schedule(2000, 10), database())
  await agent.start(nowRunNs() + 100e6)
  await untilStatus(agent, ({ clients }) => (clients[0]?.counts.ok ?? 0) >= 50)
  await end('SIGKILL')
  // A half-written chunk, as a kill may leave it.
  await appendFile(join(dir, 'history', '1'), '{"chunk":99,"incarn')
  const read = agent.history.last
  begin()
  await untilStatus(agent, ({ incarnation }) => incarnation === 2)
  await agent.compareClocks()
  await untilStatus(agent, ({ clients }) => (clients[0]?.counts.ok ?? 0) >= 50)
  await agent.stop()
  await untilStatus(agent, ({ phase }) => phase === 'stopped')

  expect(agent.history.last).toBeGreaterThan(read)
  const lines = (await readFile(join(dir, 'history', '1'), 'utf8')).trimEnd().split('\n')
  expect(lines).toHaveLength(agent.status?.lastChunk ?? 0)
  const sent = node.received.map((line) => line.split(' ').at(-1))
  expect(sent.length).toBe(new Set(sent).size)
  const { records } = agent.history.records(agent.clocks, 0)
  const known = new Set(records.map(({ value }) => value))
  expect(records.length).toBe(known.size)
  // The first process sent some operations that are in no history: they count as `info`.
  expect([...known].every((value) => sent.includes(value))).toBe(true)
  expect(sent.length).toBeGreaterThanOrEqual(known.size)
}, 30_000)

test('an agent takes over a share, and its history has all that it sent, also if it is killed', async () => {
  begin()
  const agent = await reached()
  const clients = ['a', 'b', 'c'].map((zone) => ({ process: zone, zone }))
  const plan = planOf({
    workload: 'set',
    clients,
    durationMs: 60_000,
    ratePerSecond: 50,
    readShare: 0,
  })
  const orders = ordersOf(plan)[0]!
  const startNs = nowRunNs() + 100e6
  const untilSent = (count: number) => {
    const { length } = node.received
    return untilStatus(agent, () => node.received.length >= length + count)
  }
  const history = () => {
    const { records } = agent.history.records(agent.clocks, startNs)
    const untilNs = agent.status?.clients[0]?.nextDueNs
    return completeHistory(agendaOf(orders), records, untilNs, agent.takeovers.of('a'))
  }
  await agent.load(orders, database())
  await agent.start(startNs)
  await agent.takeOver({ away: ['b'], zonesCarried: 1.5 })
  await untilSent(30)
  await agent.takeOver({ away: [], zonesCarried: 1 })
  await untilSent(30)
  // The answer to this order is lost, and so is the process.
  agent.takeovers.noteOrder(agent.status!, ['c'])
  await direct.call('POST', '/take-over', '{"away":["c"],"zonesCarried":1.5}')
  const { length } = node.received
  await expect.poll(() => node.received.length, { timeout: 20_000 }).toBeGreaterThan(length + 30)
  await end('SIGKILL')
  begin()
  await untilStatus(agent, ({ incarnation }) => incarnation === 2)
  await agent.compareClocks()
  await untilSent(30)
  await agent.stop()
  await untilStatus(agent, ({ phase }) => phase === 'stopped')

  const whole = history()
  const sent = node.received.map((line) => line.split(' ').at(-1))
  expect(new Set(sent).size).toBe(sent.length)
  expect(whole.map(({ value }) => value)).toEqual(expect.arrayContaining(sent))
  const owners = whole.map(({ forZone = '-' }) => forZone).join('')
  expect(owners).toMatch(/^-*(b--){5,}b?-{20,}(c-+){5,}c?-{20,}$/)
  expect(whole.filter(({ forZone, outcome }) => forZone === 'b' && outcome !== 'ok')).toEqual([])
}, 60_000)

test('a surge begins while the clients run, is sent once, and ends with the next one', async () => {
  begin()
  const agent = await reached()
  const clients = [{ process: 'surge-a', zone: 'a' }]
  const base = planOf({ workload: 'set', clients, durationMs: 1, readShare: 0, background: true })
  const surges = new Surges(base, 0, false)
  const startNs = nowRunNs()
  const next = (durationMs: number) => {
    const fromMs = Math.ceil((nowRunNs() - startNs) / 1e6)
    return ordersOf(surges.plan({ zones: ['a'], perSecond: 100, fromMs, durationMs }))[0]!
  }
  const isIdle = ({ clients: all }: AgentStatus) =>
    all.every(({ nextDueNs, inFlight }) => nextDueNs === undefined && inFlight === 0)
  await agent.load(schedule(0, 1), database())
  await agent.start(startNs)
  const short = next(200)
  await agent.load(short, database())
  await untilStatus(agent, isIdle)
  await agent.load(short, database())
  await untilStatus(agent, isIdle)
  expect(node.received).toHaveLength(20)
  await agent.load(next(600_000), database())
  await untilStatus(agent, () => node.received.length > 30)
  await agent.load(next(0), database())
  await untilStatus(agent, isIdle)
  expect(new Set(node.received).size).toBe(node.received.length)
}, 30_000)

test('refuses what makes no sense, and a schedule that is not whole', async () => {
  begin()
  const agent = await reached()
  await expect(agent.start(0)).rejects.toThrow('There is nothing to start.')
  await expect(
    direct.call('POST', '/load', JSON.stringify({ digest: 'x', pieces: 1, database: database() })),
  ).rejects.toThrow('Piece 0 of the schedule is missing.')
  await direct.call('POST', '/piece?of=x&index=0', gzipSync('other').toString('base64'))
  await expect(
    direct.call('POST', '/load', JSON.stringify({ digest: 'x', pieces: 1, database: database() })),
  ).rejects.toThrow('not the one that was announced')
}, 30_000)
