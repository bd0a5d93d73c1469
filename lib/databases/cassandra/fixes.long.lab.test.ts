import { expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { job, manifest } from '../../discovery/survey/testing/manifests.ts'
import { advisedProbe, fixOf, named, pasted, surveyedFix } from '../testing/printed-fixes.ts'
import { pinnedClient } from './driver/pinned-client.ts'
import { inspect } from './driver/storage.ts'
import { startNode } from './driver/testing/real-node.ts'
import { keyspaceRisks } from './keyspaces/keyspace-risks.ts'
import { CASSANDRA_PITFALLS } from './pitfalls.ts'

const LOGIN = {
  CASSANDRA_SEEDS: '127.0.0.1',
  CASSANDRA_AUTHENTICATOR: 'PasswordAuthenticator',
  // For the survey, which knows that Docker's image ignores the other one.
  AUTHENTICATOR: 'PasswordAuthenticator',
}
/** If `nodetool` misses the end of a quick repair, it asks for the result only after five minutes. */
const POLL_SOON = 'JAVA_TOOL_OPTIONS=-Dcassandra.nodetool.jmx_notification_poll_interval_seconds=5'

async function start(version: string, env: Record<string, string>) {
  const { image, address, jmxPort } = await startNode(version, env)
  const client = pinnedClient(address.port, {})
  onTestFinished(() => client.shutdown())
  const row = async (query: string) => (await client.execute(query)).first()
  const shell = (line: string) =>
    image.run(POLL_SOON, 'sh', '-c', line.replace('nodetool', `nodetool -p ${jmxPort}`))
  return {
    client,
    row,
    losses: async () => (await inspect({ ...address, login: {} })).losses,
    shell,
    cqlsh: (text: string) => image.run('cqlsh', address.host, `${address.port}`, '-e', text),
    /** A single node begins the repair, and at once finds no other to compare with. */
    repair: async (line: string) =>
      expect(await shell(`${line} 2>&1; true`)).toMatch(
        /Starting repair .* incremental: false|queried for parent session status/,
      ),
    copiesOf: async (keyspace: string) => {
      const { replication } = await row(
        `SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = '${keyspace}'`,
      )
      const { class: _, ...copies } = replication
      return copies
    },
  }
}

const oneCopy = (keyspace: string, datacenter: string): string =>
  `CREATE KEYSPACE ${keyspace} WITH replication = {'class': 'NetworkTopologyStrategy', '${datacenter}': 1};`

test.for(['3.11', '5.0'])('Cassandra %s takes the fixes for its keyspaces', async (version) => {
  // The default snitch ignores this datacenter.
  const env = { ...LOGIN, CASSANDRA_DC: 'east' }
  const ring = manifest('db', `cassandra:${version}`, 3, { env })
  const { client, shell, repair, copiesOf, losses } = await start(version, env)

  const create = oneCopy('shop', 'datacenter1')
  await client.execute(create)
  // Without the datacenter's name, 3.11 rejects the statement, and 5.0 changes nothing.
  const unnamed = "{'class': 'NetworkTopologyStrategy', 'replication_factor': 3}"
  await Promise.allSettled([client.execute(`ALTER KEYSPACE shop WITH replication = ${unnamed}`)])
  expect(await copiesOf('shop')).toEqual({ datacenter1: '1' })
  const ofScript = surveyedFix('keyspace-replication', ring, job(`cqlsh -e "${create}"`))
  await client.execute(pasted(ofScript))
  expect(await copiesOf('shop')).toEqual({ datacenter1: '3' })
  await repair(named(ofScript, /"(nodetool repair --full)"/))

  const ofLogins = surveyedFix('login-copies', ring)
  expect(await shell(named(ofLogins, /"(nodetool status)"/))).toContain('Datacenter: datacenter1')
  await client.execute(pasted(ofLogins))
  expect(await copiesOf('system_auth')).toEqual({ datacenter1: '3' })
  await repair(named(ofLogins, /"(nodetool repair --full system_auth)"/))

  const unknown = surveyedFix('login-copies', manifest('db', 'acme/cassandra', 3, { env }))
  await expect(client.execute(pasted(unknown))).rejects.toMatchObject({ code: 0x20_00 })
  await client.execute(pasted(unknown).replace('<datacenter>', "'datacenter1'"))

  await client.execute(oneCopy('"Orders"', 'datacenter1'))
  const nodes = ['a', 'b', 'c'].map((zone, at) => ({
    pod: zone,
    zone,
    datacenter: 'datacenter1',
    rack: 'rack1',
    tokens: [BigInt(at)],
  }))
  const group = { names: ['Orders'], replication: 1, level: 'QUORUM' } as const
  const ofReview = fixOf('keyspace-replication', keyspaceRisks({ nodes, size: 3n }, group))
  await client.execute(pasted(ofReview))
  expect(await copiesOf('Orders')).toEqual({ datacenter1: '3' })
  await repair(named(ofReview, /(nodetool repair -full)/))

  await client.execute('ALTER KEYSPACE shop WITH durable_writes = false')
  const ofLog = fixOf('no-durable-writes', await losses())
  await client.execute(named(ofLog, /(ALTER KEYSPACE … .* = true)/).replace('…', 'shop'))
  await shell(named(ofLog, /(nodetool flush)/))
  expect([await losses(), await copiesOf('shop')]).toEqual([[], { datacenter1: '3' }])

  const probe = advisedProbe(CASSANDRA_PITFALLS).exec!.command.at(-1)!
  expect(probe).toContain('nodetool statusbinary | grep -qx')
  await shell(probe)
})

test.for(['3.11', '5.0'])('Cassandra %s takes the fix for its racks', async (version) => {
  const before = { ...LOGIN, CASSANDRA_DC: 'east', CASSANDRA_RACK: 'rack1' }
  const fix = surveyedFix('copies-in-one-zone', manifest('db', 'cassandra', 6, { env: before }))
  const advised: { name: string; value?: string }[] = parse(pasted(fix))
  expect(advised.map(({ name }) => name)).toEqual(['CASSANDRA_ENDPOINT_SNITCH', 'CASSANDRA_RACK'])
  const env = {
    ...before,
    ...Object.fromEntries(advised.map(({ name, value = 'us-east-1a' }) => [name, value])),
  }
  const { client, row, copiesOf } = await start(version, env)

  expect(await row('SELECT data_center, rack FROM system.local')).toMatchObject({
    data_center: 'east',
    rack: 'us-east-1a',
  })
  const ring = manifest('db', `cassandra:${version}`, 3, { env })
  await client.execute(pasted(surveyedFix('login-copies', ring)))
  expect(await copiesOf('system_auth')).toEqual({ east: '3' })
})

// Before version 4, cqlsh answers this itself. The lab's image of 3.11 has a later cqlsh.
test('Cassandra 5.0 shows whether a script has given the logins their copies', async () => {
  const ring = manifest('db', 'cassandra:5.0', 3, { env: LOGIN })
  const alter = pasted(surveyedFix('login-copies', ring))
  const container = { command: ['cqlsh', '-e', alter] }
  const script = manifest('init', 'tools', 1, { kind: 'Job', container })
  const check = named(surveyedFix('login-copies', ring, script), /\n(DESCRIBE KEYSPACE .*)/)
  const { cqlsh } = await start('5.0', LOGIN)

  expect(await cqlsh(`${alter} ${check}`)).toContain("'datacenter1': '3'")
})
