import { readFile } from 'node:fs/promises'
import { Client } from 'pg'
import { expect, onTestFinished, test, vi } from 'vitest'
import { parse, stringify } from 'yaml'
import type { Address } from '../../base/model/driver.ts'
import { startTestApiServer } from '../../cluster/kube/testing/api-server.ts'
import { manifest } from '../../discovery/survey/testing/manifests.ts'
import { connectOptions } from '../../traffic/driver/testing/connect-options.ts'
import { freeAddress, LabImage } from '../../traffic/driver/testing/lab-image.ts'
import { advisedProbe, fixOf, named, pasted, surveyedFix } from '../testing/printed-fixes.ts'
import { exemptionsIn, exemptRole } from './commit-statements.ts'
import { commitOverrides, commitWaitOf } from './driver/commit-wait.ts'
import { inspect } from './driver/storage.ts'
import { otherManager } from './manager.ts'
import { patroniManager } from './patroni/manager.ts'
import { POSTGRESQL_PITFALLS } from './pitfalls.ts'

const BIN = '/usr/lib/postgresql/17/bin'
const PATIENT = { timeout: 180_000, interval: 500 }
const LEVEL_OFF = { hasThreeZones: true, isLevelOff: true }

/** Without `--pdeathsig`, the change of user would let the server outlive the test. */
const as = (user: string): string[] =>
  `setpriv --reuid=${user} --regid=${user} --clear-groups --pdeathsig=keep`.split(' ')

async function unpack(name: string): Promise<LabImage> {
  const image = await LabImage.unpack(name)
  onTestFinished(() => image.remove())
  await image.run('chmod', '755', '/')
  return image
}

async function share(image: LabImage, path: string, text: string): Promise<void> {
  await image.write(path, text)
  await image.run('chmod', 'a+r', path)
}

async function logIn(address: Address, database = 'postgres') {
  const client = await vi.waitFor(async () => {
    const one = new Client({ ...address, user: 'postgres', database })
    await one.connect()
    return one.on('error', () => {})
  }, PATIENT)
  onTestFinished(() => client.end())
  const query = async (statement: string) => (await client.query(statement)).rows
  return { query, show: async (name: string) => (await query(`SHOW ${name}`))[0][name] }
}

test('PostgreSQL takes the fixes for its settings, roles and tables', async () => {
  const image = await unpack('patroni')
  const address = await freeAddress()
  await image.run(...as('postgres'), `${BIN}/initdb`, '--auth=trust', '--no-sync', '/tmp/data')
  await share(image, '/fixes.conf', 'fsync = off\nsynchronous_commit = off')
  await image.run('sh', '-c', `echo "include '/fixes.conf'" >> /tmp/data/postgresql.conf`)
  const options = ['-D', '/tmp/data', '-k', '/tmp', '-p', `${address.port}`]
  await image.serve(address, ...as('postgres'), `${BIN}/postgres`, ...options)
  const server = await logIn(address)
  const losses = async () =>
    (await inspect(connectOptions({ ...address, options: {}, login: { credentials } }))).losses
  const credentials = { username: 'postgres', password: '' }

  const { command } = advisedProbe(POSTGRESQL_PITFALLS).exec!
  expect(command[0]).toBe('pg_isready')
  await image.run(
    `PGPORT=${address.port}`,
    'PGHOST=service.invalid',
    `${BIN}/${command[0]}`,
    ...command.slice(1),
  )

  const exempt = 'ALTER ROLE "App" IN DATABASE postgres SET synchronous_commit = off'
  await server.query(`CREATE ROLE "App" LOGIN; ${exempt}`)
  expect(await commitOverrides(server)).toHaveLength(1)
  await server.query(named(exemptRole('db', exemptionsIn(exempt))!.fix, /\n(ALTER .* RESET .*)/))
  expect(await commitOverrides(server)).toEqual([])

  await server.query('CREATE UNLOGGED TABLE carts (id int); CREATE UNLOGGED SEQUENCE numbers')
  const found = await losses()
  const logged = named(fixOf('unlogged-tables', found), /(ALTER TABLE … SET LOGGED)/)
  for (const name of ['carts', 'numbers']) await server.query(logged.replace('…', name))

  const withSlot = manifest('db', 'postgres:17', 3, {
    container: { command: ['sh', '-c', 'pg_basebackup -h db-0.db --slot one; postgres'] },
  })
  const lines = [
    `${named(fixOf('no-crash-safety', found), /Turn on (\w+)/)} = on`,
    pasted(surveyedFix('slot-fills-disk', withSlot)),
    pasted(otherManager({ hasRepmgr: false }).synchronousFix(LEVEL_OFF)),
  ]
  await share(image, '/fixes.conf', lines.join('\n'))
  await server.query('SELECT pg_reload_conf()')
  await expect.poll(() => server.show('max_slot_wal_keep_size'), PATIENT).toBe('10GB')
  expect(
    commitWaitOf(
      await server.show('synchronous_standby_names'),
      await server.show('synchronous_commit'),
    ),
  ).toEqual({ count: 1, names: ['*'] })
  expect(await losses()).toEqual([])
})

test('Patroni takes the fixes for its dynamic configuration, and passes them on', async () => {
  await using api = await startTestApiServer()
  const image = await unpack('patroni')
  const [address, rest] = await Promise.all([freeAddress(), freeAddress()])
  const labels = { app: 'db', 'cluster-name': 'db' }
  await api.cluster.core.createNamespacedServiceAccount({
    namespace: 'default',
    body: { metadata: { name: 'own' } },
  })
  await api.cluster.core.createNamespacedPod({
    namespace: 'default',
    body: {
      metadata: { name: 'db-0', labels },
      spec: { serviceAccountName: 'own', containers: [{ name: 'db', image: 'patroni' }] },
    },
  })
  const parameters = { synchronous_commit: 'off', unix_socket_directories: '/tmp' }
  const dcs = { ttl: 300, loop_wait: 2, retry_timeout: 100, postgresql: { parameters } }
  const file = stringify({
    scope: 'db',
    name: 'db-0',
    kubernetes: { context: api.context, namespace: 'default', labels: { app: 'db' } },
    restapi: { listen: `127.0.0.1:${rest.port}`, connect_address: `db-0:${rest.port}` },
    bootstrap: { dcs, initdb: ['no-sync', { auth: 'trust' }] },
    postgresql: {
      listen: `127.0.0.1:${address.port}`,
      connect_address: `db-0:${address.port}`,
      bin_dir: BIN,
      data_dir: '/tmp/data',
      pgpass: '/tmp/pgpass',
      authentication: { superuser: { username: 'postgres' }, replication: { username: 'copy' } },
    },
  })
  await share(image, '/patroni.yaml', file)
  await share(image, '/etc/hosts', '127.0.0.1 localhost db-0 kubernetes\n')
  // Patroni always checks the API server's certificate.
  const kubeconfig = parse(await readFile(api.kubeconfig, 'utf8'))
  const [{ cluster }] = kubeconfig.clusters
  cluster.server = cluster.server.replace('127.0.0.1', 'kubernetes')
  cluster['certificate-authority'] = '/ca.crt'
  await share(image, '/ca.crt', await readFile(api.authority, 'utf8'))
  await share(image, '/kubeconfig', stringify(kubeconfig))
  const inPod = [
    'KUBECONFIG=/kubeconfig',
    'PATRONICTL_CONFIG_FILE=/patroni.yaml',
    ...as('postgres'),
  ]
  await image.serve(address, ...inPod, 'patroni', '/patroni.yaml')
  const server = await logIn(address)
  const ask = (path: string) => fetch(`http://127.0.0.1:${rest.port}${path}`)
  const manager = async () => patroniManager(await (await ask('/config')).json())
  const primaryPath = named(POSTGRESQL_PITFALLS.primaryCheck!, /httpchk GET (\S+)/)
  await expect.poll(async () => (await ask(primaryPath)).status, PATIENT).toBe(200)

  const objects = manifest('db', 'patroni', 3, { file, fileName: 'patroni.yaml' })
  const slow = (await manager()).whyNotPromoted('a', []).fix
  expect(pasted(surveyedFix('no-failover', objects))).toBe(pasted(slow))
  const ofRewind = surveyedFix('no-rewind', objects)
  for (const yaml of [
    pasted(slow),
    pasted((await manager()).synchronousFix(LEVEL_OFF)),
    pasted(surveyedFix('slot-fills-disk', objects)),
    `postgresql:\n  ${named(ofRewind, /Set (use_pg_rewind: true) under postgresql/)}`,
  ]) {
    await share(image, '/fix.yaml', yaml)
    const edit = named(ofRewind, /(patronictl edit-config)/).split(' ')
    await image.run(...inPod, ...edit, '--force', '--apply=/fix.yaml')
  }
  await expect.poll(() => server.show('max_slot_wal_keep_size'), PATIENT).toBe('10GB')
  await expect.poll(() => server.show('synchronous_standby_names'), PATIENT).toBe('*')
  expect(await server.show('synchronous_commit')).toBe('on')
  // Patroni could not rewind without this.
  expect(await server.show('wal_log_hints')).toBe('on')
  // Patroni learns of each edit through a watch, so the last one may still be on its way.
  await expect
    .poll(async () => (await ask('/config')).json(), PATIENT)
    .toMatchObject({
      ttl: 30,
      loop_wait: 10,
      retry_timeout: 10,
      synchronous_mode: true,
      synchronous_mode_strict: true,
      postgresql: { use_pg_rewind: true },
    })

  await image.run(...inPod, 'patronictl', 'pause')
  const { fix } = await vi.waitUntil(async () => (await manager()).noFailover, PATIENT)
  await image.run(...inPod, ...pasted(fix).split(' '))
  await expect.poll(async () => (await manager()).noFailover, PATIENT).toBeUndefined()
})

test('PgBouncer takes the fix for its connections to a lost server', async () => {
  const image = await unpack('pgbouncer')
  const address = await freeAddress()
  const file = `[databases]\n* = host=db\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = ${address.port}
unix_socket_dir =\nauth_type = any\nadmin_users = postgres`
  const fix = surveyedFix(
    'proxy-keeps-connections',
    manifest('db', 'patroni', 3),
    manifest('pool', 'pgbouncer', 2, { kind: 'Deployment', file, fileName: 'pgbouncer.ini' }),
  )
  await share(
    image,
    '/pool.ini',
    `${file.replace('host=db', 'host=127.0.0.1 user=app')}\n${pasted(fix)}`,
  )
  await image.serve(address, ...as('pgbouncer'), 'pgbouncer', '/pool.ini')
  expect(await (await logIn(address, 'pgbouncer')).query('SHOW CONFIG')).toContainEqual(
    expect.objectContaining({ key: 'tcp_user_timeout', value: '10000' }),
  )
})
