import { setTimeout as delay } from 'node:timers/promises'
import { afterEach, expect, test, vi } from 'vitest'
import { InconclusiveError } from '../../../base/model/errors.ts'
import * as bundle from '../bundle.ts'
import { AgentFleet } from './fleet.ts'
import type { SendingGate } from './install-agents.ts'
import * as transport from './transport.ts'

afterEach(() => void vi.restoreAllMocks())

/** Installs one agent, whose calls fail with these errors after its first answer. */
function install(errors: Error[], gate?: SendingGate, peakPerSecond = 0): Promise<AgentFleet> {
  const clock = { incarnation: 1, clockNs: 1 }
  const status = { ...clock, phase: 'empty', clients: [], lastChunk: 0 }
  let calls = 0
  vi.spyOn(bundle, 'bundleAgent').mockResolvedValue(Buffer.alloc(0))
  vi.spyOn(transport, 'reachAgent').mockResolvedValue({
    name: 'proxy',
    close: () => undefined,
    call: async (_method, path) => {
      calls += 1
      const error = calls > 1 ? errors.shift() : undefined
      if (error) throw error
      return path === '/clock' ? JSON.stringify(clock) : `${JSON.stringify(status)}\n`
    },
  })
  // The log makes no change, so only the nodes are read.
  return AgentFleet.install(
    Object.create({
      cluster: {
        core: {
          listNode: async () => ({ items: [{ metadata: { name: 'n' } }] }),
          readNamespacedPod: async () => ({ status: { phase: 'Failed' } }),
        },
      },
      peakPerSecond,
      log: { change: async () => ({ id: 'c' }) },
      events: { emit: () => undefined },
      zones: [{ name: 'a', nodes: [{ name: 'n' }] }],
      runNowNs: () => 0,
      gate,
    }),
  )
}

test('an agent comes up although the connection is lost while the clocks are compared', async () => {
  const lost = new transport.AgentUnreachable('It did not answer.')
  using fleet = await install([lost, lost])
  expect(fleet.agents[0]?.clocks.knows(1)).toBe(true)
})

test('a call that the agent refuses is not repeated', async () => {
  await expect(install([new InconclusiveError('It refused.')])).rejects.toThrow('It refused.')
})

test('the time limit for the last reads begins only when they are all due', async () => {
  using fleet = await install([])
  const agent = fleet.agents[0]!
  const operations = [{ index: 0, kind: 'read-set', key: 'a', dueNs: 0.2e9 }] as const
  await fleet.load([{ process: 'a', zone: agent.zone, operations }], Object.create({}))
  await fleet.start(0)
  await fleet.stop()
  const first = await Promise.race([fleet.allDone(), delay(100, 'still waiting')])
  expect(first).toBe('still waiting')
})

test('an agent that was restarted before its start gets the time on its new clock', async () => {
  using fleet = await install([])
  const agent = fleet.agents[0]!
  agent.status = { ...agent.status!, incarnation: 2, clockNs: 7 }
  const call = vi.spyOn(agent.transport, 'call').mockResolvedValue(JSON.stringify(agent.status))
  await agent.start(100)
  expect(JSON.parse(call.mock.lastCall![2]!)).toMatchObject({ startClockNs: 107 })
})

test('a fleet asks its gate before it sends, and tells it when it has stopped', async () => {
  const gate = { enter: vi.fn<() => void>(), leave: vi.fn<() => void>() }
  using fleet = await install([], gate)
  gate.enter.mockImplementationOnce(() => {
    throw new InconclusiveError('It is too fast.')
  })
  await expect(fleet.start(0)).rejects.toThrow('It is too fast.')
  expect(fleet.isStarted).toBe(false)
  await fleet.start(0)
  expect(gate.leave).not.toHaveBeenCalled()
  await fleet.stop()
  expect(gate.leave).toHaveBeenCalledOnce()
})

test('the last reads do not wait for an agent that has stayed stopped', async () => {
  using fleet = await install([])
  await fleet.start(0)
  await fleet.stop()
  const agent = fleet.agents[0]!
  const counts = { ok: 0, fail: 0, info: 0 }
  const unsent = { process: 'a', nextDueNs: 9e9, counts, inFlight: 0, passed: 0, takeovers: [] }
  const status = { ...agent.status!, phase: 'stopped' as const, clients: [unsent] }
  const readOn = vi.spyOn(agent, 'readOn').mockResolvedValue(status)
  await fleet.allDone()
  expect(readOn).toHaveBeenCalledOnce()
})

test('a zone is lost if any of its pods is', async () => {
  using fleet = await install([], undefined, 9000)
  await fleet.start(0)
  const gone = new transport.AgentUnreachable('It did not answer.')
  vi.spyOn(fleet.pods[1]!, 'readOn').mockRejectedValue(gone)
  await fleet.stop()
  expect(fleet.histories().map(({ isLost }) => isLost)).toEqual([true])
})
