import { expect, test } from 'vitest'
import { ORDERS } from '../../../../test/benches/existing-database.ts'
import type { ScenarioContext } from '../context.ts'
import { gateOfConsent, type Sender } from './allowed-rate.ts'
import { loadOf } from './clients-load.ts'
import { installClients } from './install-clients.ts'

function contextOf(
  allowedRates = '',
  { kind = 'eks', zones = 'abc', setup = 'orders' } = {},
): ScenarioContext {
  const core = { readNamespacedConfigMap: async () => ({ data: { allowedRates } }) }
  return Object.assign(Object.create(null), {
    run: {
      target: { kind, zones: zones.split('').map((name) => ({ name, nodes: [] })) },
      options: { existing: { orders: ORDERS } },
      cluster: { core },
    },
    state: { file: `scenarios/${setup}/busy.scenario.ts` },
    control: { info: { id: 'orders/busy/outage' } },
    deployment: async () => ({ memory: {} }),
  })
}

const direct = (perSecond: number): Sender => ({ perSecond, callsApplication: false })
const application = (perSecond: number): Sender => ({ perSecond, callsApplication: true })

async function startAll(context: ScenarioContext, senders: readonly Sender[]): Promise<string> {
  for (const sender of senders) (await gateOfConsent(context, sender))?.enter()
  return 'started'
}

test("a scenario's own rate is refused before any client is installed", async () => {
  const database = Object.create({ access: {} })
  await expect(installClients(contextOf(), { ratePerSecond: 1000 }, database)).rejects.toThrow(
    `The consent does not allow 3000 operations a second on ${ORDERS.name}.`,
  )
})

test.for<[string, Sender[]]>([
  ['', [direct(60), application(30)]],
  ['', [direct(30), direct(30)]],
  [`${ORDERS.name}:1000`, [direct(1000 + 1e-12), application(30)]],
  [`${ORDERS.name}:1000`, [application(1030)]],
])('the allowed rates %j let %j send', async ([rates, senders]) => {
  expect(await startAll(contextOf(rates), senders)).toBe('started')
})

test.for<[string, Sender[], number]>([
  ['', [direct(60.3)], 61],
  ['', [direct(60), direct(60)], 120],
  ['', [application(3000)], 2970],
  ['', [direct(60), application(30), application(30)], 90],
  ['shop/other:9000', [direct(300)], 300],
  [`${ORDERS.name}:many`, [direct(300)], 300],
  [`${ORDERS.name}:1000`, [direct(600), direct(600)], 1200],
])('the allowed rates %j refuse %j', async ([rates, senders, sum]) => {
  await expect(startAll(contextOf(rates), senders)).rejects.toThrow(`allow ${sum} operations`)
})

test('clients count only while they send', async () => {
  const context = contextOf()
  const first = await gateOfConsent(context, direct(60))
  const second = await gateOfConsent(context, direct(60))
  first!.enter()
  first!.enter()
  expect(() => second!.enter()).toThrow('That is the sum of 2 sets of clients.')
  first!.leave()
  second!.enter()
  expect(() => first!.enter()).toThrow('allow 120 operations')
})

test('the default rate needs no entry in four zones', async () => {
  expect(await startAll(contextOf('', { zones: 'abcd' }), [direct(80)])).toBe('started')
})

test.for([{ kind: 'lab' }, { setup: 'deployed' }])('no consent limits %j', async (where) => {
  expect(await gateOfConsent(contextOf('', where), direct(9000))).toBeUndefined()
})

test('the last reads are no faster than a load that the consent limits', () => {
  const target = { name: 'n', zones: ['a'], latestShare: 0, isLimited: true }
  const [first, second] = loadOf(contextOf(), {}, target).lastReads(60_000)[0]!.operations
  expect(second!.dueNs - first!.dueNs).toBe(1e9 / 20)
})

test('a search may rise only to what the other clients leave of the allowed rate', async () => {
  const context = contextOf(`${ORDERS.name}:1000`)
  const gate = await gateOfConsent(context, direct(300))
  gate?.enter()
  expect(gate?.mostPerSecond()).toBe(1000)
  await startAll(context, [direct(250)])
  expect(gate?.mostPerSecond()).toBe(750)
})
