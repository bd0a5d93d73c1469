import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { connectOptions } from '../../../traffic/driver/testing/connect-options.ts'
import { freeAddress, LabImage } from '../../../traffic/driver/testing/lab-image.ts'
import type { Address } from '../../../base/model/driver.ts'
import { losses } from '../losses.ts'
import { inspect } from './storage.ts'

const BIN = '/usr/lib/postgresql/17/bin'
/** Without `--pdeathsig`, the change of user would let the server outlive the test. */
const AS_POSTGRES =
  'setpriv --reuid=postgres --regid=postgres --clear-groups --pdeathsig=keep'.split(' ')
const PATIENT = { timeout: 60_000, interval: 500 }

let image: LabImage
let primary: Address
let standby: Address

const psql = ({ port }: Address, database: string, ...statements: string[]): Promise<string> =>
  image.run(
    ...AS_POSTGRES,
    `${BIN}/psql`,
    '--set=ON_ERROR_STOP=1',
    `--dbname=host=/tmp port=${port} dbname=${database}`,
    ...statements.map((statement) => `--command=${statement}`),
  )

async function start(directory: string, ...settings: string[]): Promise<Address> {
  const address = await freeAddress()
  const options = ['-D', directory, '-k', '/tmp', '-p', `${address.port}`, '--wal_level=logical']
  await image.serve(address, ...AS_POSTGRES, `${BIN}/postgres`, ...options, ...settings)
  await vi.waitFor(() => psql(address, 'postgres', 'SELECT 1'), PATIENT)
  return address
}

function ask(address: Address, username = 'app') {
  const credentials = { username, password: '', database: 'postgres' }
  return inspect(connectOptions({ ...address, options: {}, login: { credentials } }))
}

async function lostSlots(): Promise<string[]> {
  const servers = [
    { ...(await ask(primary)), pod: 'pg-1', zone: 'a' },
    { ...(await ask(standby)), pod: 'pg-2', zone: 'b' },
  ]
  return losses({ servers, helpers: {}, faults: ['zone-outage'] }).map(({ text }) => text)
}

beforeAll(async () => {
  image = await LabImage.unpack('patroni')
  await image.run('chmod', '755', '/')
  await image.run(...AS_POSTGRES, `${BIN}/initdb`, '--auth=trust', '--no-sync', '/tmp/one')
  primary = await start('/tmp/one')
  await psql(primary, 'postgres', 'CREATE ROLE app LOGIN', 'CREATE DATABASE shop')
  const copy = `-D /tmp/two -R -C -S two -N -c fast -d postgresql:///postgres?host=/tmp&port=${primary.port}`
  await image.run(...AS_POSTGRES, `${BIN}/pg_basebackup`, ...copy.split(' '))
  standby = await start('/tmp/two', '--hot_standby_feedback=on', '--sync_replication_slots=on')
})
afterAll(() => image.remove())

test('a usual pair loses nothing, and only a superuser learns the directory', async () => {
  const details = { isStandby: false, logicalSlots: [] }
  expect(await ask(primary)).toEqual({ losses: [], details })
  expect(await ask(standby, 'postgres')).toMatchObject({ losses: [], directories: ['/tmp/two'] })
  expect(await lostSlots()).toEqual([])
})

test('a logical slot is lost unless the standby has a copy', async () => {
  const create = (name: string, failover: boolean): string =>
    `SELECT pg_create_logical_replication_slot('${name}', 'pgoutput', failover => ${failover})`
  await psql(primary, 'shop', create('plain', false), create('copied', true))
  const advanced = async (): Promise<string[]> => {
    // A copy becomes permanent only once the slot has caught up with the standby.
    const advance = "SELECT pg_replication_slot_advance('copied', pg_current_wal_lsn())"
    await psql(primary, 'shop', 'SELECT pg_log_standby_snapshot()', advance)
    await psql(standby, 'shop', 'SELECT pg_reload_conf()')
    return lostSlots()
  }
  await expect
    .poll(advanced, PATIENT)
    .toEqual([expect.stringContaining('pg-2 lacks these logical replication slots: plain.')])
})

test('a plain login finds unlogged tables in other databases, or says that it may not look', async () => {
  await psql(primary, 'shop', 'CREATE UNLOGGED TABLE carts (id int PRIMARY KEY)')
  expect((await ask(primary)).losses).toMatchObject([
    { id: 'unlogged-tables', text: expect.stringContaining(': shop.public.carts.') },
  ])
  await psql(primary, 'shop', 'REVOKE CONNECT ON DATABASE shop FROM PUBLIC')
  expect((await ask(primary)).losses).toMatchObject([{ id: 'unknown-tables' }])
})

test('a server without fsync can be corrupted', async () => {
  await psql(standby, 'postgres', 'ALTER SYSTEM SET fsync = off', 'SELECT pg_reload_conf()')
  await expect
    .poll(async () => (await ask(standby)).losses, PATIENT)
    .toMatchObject([{ id: 'no-crash-safety' }])
})
