import { defineFault, scenario, type ScenarioFixtures } from '../../../../fixtures/index.ts'

// Each of these has a mistake that an author could make. `proof.long.lab.test.ts` has their results.
// Those that end with an error come last, because the next one needs a new deployment.

const CORDON = { title: 'the rows outlive a cordon', faults: ['cordon-zone'] } as const
const PAUSE = {
  title: 'clients are served while a server hangs',
  faults: ['pause-process'],
} as const

async function startClients({ mysql }: ScenarioFixtures) {
  const clients = await mysql.clientsInEveryZone()
  await clients.start()
  await clients.untilServed({ operations: 50 })
  return clients
}

async function cordonAndHeal({ mysql, faults }: ScenarioFixtures) {
  await (await faults.cordonZone((await mysql.pod(0)).zone)).heal()
}

scenario('no-assertion', CORDON, async (fixtures) => {
  const clients = await startClients(fixtures)
  await cordonAndHeal(fixtures)
  await clients.stop()
})

scenario('never-injected', CORDON, async ({ mysql, zones, faults, expect }) => {
  const rows = await mysql.sayHello()
  for (const zone of zones.filter(({ name }) => name.startsWith('eu-'))) {
    await faults.cordonZone(zone.name)
  }
  await expect(rows).toReadBack()
})

scenario('no-parentheses', CORDON, async (fixtures) => {
  const { mysql, expect } = fixtures
  const rows = await mysql.sayHello()
  await cordonAndHeal(fixtures)
  await expect(mysql).toReplicate()
  void expect(rows).toBeOnEveryServer
})

scenario('stop-before-fault', CORDON, async (fixtures) => {
  const clients = await startClients(fixtures)
  await clients.stop()
  await cordonAndHeal(fixtures)
  await fixtures.expect(clients).toHaveLostNothing()
})

scenario('right-read-again', CORDON, async (fixtures) => {
  const clients = await startClients(fixtures)
  await clients.stop()
  await cordonAndHeal(fixtures)
  await clients.readAgain()
  await fixtures.expect(clients).toHaveLostNothing()
})

scenario('old-rows', CORDON, async (fixtures) => {
  const rows = await fixtures.mysql.query('SELECT 1 AS one')
  await cordonAndHeal(fixtures)
  fixtures.expect(rows).toHaveLength(1)
})

scenario('right-same-line', CORDON, async (fixtures) => {
  const verify = async () => fixtures.expect(await fixtures.mysql.query('SELECT 1')).toHaveLength(1)
  await verify()
  await cordonAndHeal(fixtures)
  await verify()
})

scenario('last-fault-unchecked', CORDON, async ({ mysql, zones, faults, expect }) => {
  const rows = await mysql.sayHello()
  for (const zone of zones.slice(0, 2)) {
    await expect(rows).toReadBack()
    await (await faults.cordonZone(zone.name)).heal()
  }
})

scenario('condition-only', CORDON, async (fixtures) => {
  const { mysql, expect } = fixtures
  await cordonAndHeal(fixtures)
  await expect(mysql).toReplicate()
  expect((await mysql.pods()).length === 7)
})

scenario('empty-loop', CORDON, async (fixtures) => {
  await cordonAndHeal(fixtures)
  for (const pod of await fixtures.mysql.pods()) {
    if (pod.name.startsWith('db-')) fixtures.expect(pod.zone).toBeDefined()
  }
})

scenario('swallowed-fault', CORDON, async ({ mysql, faults, expect }) => {
  await faults.cordonZone('eu-west-1a').catch(() => undefined)
  await expect(mysql).toReplicate()
})

scenario('swallowed-check', CORDON, async (fixtures) => {
  const { mysql, expect } = fixtures
  const clients = await startClients(fixtures)
  await cordonAndHeal(fixtures)
  await Promise.allSettled([expect(mysql).toReplicate(), expect(clients).toHaveLostNothing()])
})

scenario('only-the-time-before', CORDON, async (fixtures) => {
  const clients = await startClients(fixtures)
  await cordonAndHeal(fixtures)
  await clients.stop()
  await fixtures.expect(clients).toHaveBeenAvailableIn(fixtures.zones, { phase: 'before' })
})

scenario('old-pod', CORDON, async (fixtures) => {
  const pod = await fixtures.mysql.pod(0)
  await cordonAndHeal(fixtures)
  fixtures.expect(pod.placement.ready).toBe(true)
})

scenario('two-empty-results', CORDON, async (fixtures) => {
  const read = () => fixtures.mysql.query('SELECT 1 FROM DUAL WHERE FALSE')
  const before = await read()
  await cordonAndHeal(fixtures)
  fixtures.expect(await read()).toEqual(before)
})

scenario('same-pod', CORDON, async (fixtures) => {
  const before = await fixtures.mysql.primary()
  await cordonAndHeal(fixtures)
  fixtures.expect(await fixtures.mysql.pods()).not.toContain(before)
})

scenario('syntax-error', CORDON, async (fixtures) => {
  await cordonAndHeal(fixtures)
  await fixtures.expect(fixtures.mysql.query('INSRT INTO t VALUES (1)')).rejects.toThrow()
})

const onReplica = async (mysql: ScenarioFixtures['mysql'], statement: string) =>
  mysql.query(statement, [], { pod: await mysql.pod(1) })

const stopReplica = defineFault({
  name: 'stop-replica',
  does: 'stops the replication',
  inject: (mysql: ScenarioFixtures['mysql']) => onReplica(mysql, 'STOP REPLICA'),
  proof: async (mysql) =>
    (await onReplica(mysql, 'SHOW REPLICA STATUS'))[0]?.['Replica_IO_Running'] === 'No',
  heal: (mysql) => onReplica(mysql, 'START REPLICA'),
})
const STOP = { title: 'writes go on without replication', faults: [stopReplica] }

scenario('right-code-fault', STOP, async (fixtures) => {
  const { mysql, zones, faults, expect } = fixtures
  const clients = await startClients(fixtures)
  const stopped = await faults.inject(stopReplica, { target: mysql })
  await clients.untilSteady({ of: 'writes' })
  await stopped.heal()
  await clients.untilSteady({ of: 'writes' })
  await clients.stop()
  await expect(clients).toHaveBeenAvailableIn(zones, { of: 'writes', maxP99Ms: 3000 })
})

scenario('only-a-proof', STOP, async ({ mysql, faults }) => {
  await (await faults.inject(stopReplica, { target: mysql })).heal()
})

scenario('no-target', STOP, async ({ mysql, faults, expect }) => {
  await faults.inject(stopReplica)
  await expect(mysql).toReplicate()
})

scenario('async-every', CORDON, async (fixtures) => {
  const { mysql, expect } = fixtures
  await cordonAndHeal(fixtures)
  const pods = await mysql.pods()
  // oxlint-disable-next-line typescript/no-misused-promises -- That is the mistake.
  expect(pods.every(async (pod) => (await mysql.query('SELECT 1', [], { pod })).length > 1)).toBe(
    true,
  )
  await expect(mysql).toReplicate()
})

scenario('unawaited-check', PAUSE, async (fixtures) => {
  const { mysql, zones, faults, expect } = fixtures
  const clients = await startClients(fixtures)
  const pause = await faults.pauseProcess(await mysql.pod(0))
  void expect(clients).toGoOnIn(zones, { operations: 20 })
  await pause.heal()
  await clients.untilServed({ operations: 100 })
  await clients.stop()
})

scenario('go-on-after-heal', PAUSE, async (fixtures) => {
  const { mysql, zones, faults, expect } = fixtures
  const clients = await startClients(fixtures)
  await (await faults.pauseProcess(await mysql.pod(0))).heal()
  await expect(clients).toGoOnIn(zones, { operations: 20 })
})

scenario('healed-at-once', PAUSE, async (fixtures) => {
  const { mysql, zones, faults, expect } = fixtures
  const clients = await startClients(fixtures)
  await (await faults.pauseProcess(await mysql.pod(0))).heal()
  await clients.untilSteady()
  await clients.stop()
  await expect(clients).toHaveBeenAvailableIn(zones, { maxOutageMs: 60_000 })
})

scenario('clients-too-late', CORDON, async (fixtures) => {
  await cordonAndHeal(fixtures)
  const clients = await startClients(fixtures)
  await clients.stop()
  await fixtures.expect(clients).toHaveBeenAvailableIn(fixtures.zones)
})

scenario('reads-hide-writes', { ...PAUSE, faults: ['drain-zone'] }, async (fixtures) => {
  const { mysql, zones, faults, expect } = fixtures
  const clients = await startClients(fixtures)
  await faults.drainZone((await mysql.primary()).zone)
  await expect(clients).toGoOnIn(zones, { operations: 25 })
})
