import { hostname } from 'node:os'
import { expect, onTestFinished, test } from 'vitest'
import { freeAddress, LabImage } from '../../../traffic/driver/testing/lab-image.ts'
import { pinnedClient } from './pinned-client.ts'
import { inspect } from './storage.ts'

test.for([
  ['3.11', undefined],
  ['5.0', ['/var/lib/cassandra/data', '/var/lib/cassandra/commitlog']],
] as const)(
  'Cassandra %s shows keyspaces without durable writes',
  async ([version, directories]) => {
    const image = await LabImage.unpack(`cassandra-${version}`)
    onTestFinished(() => image.remove())
    const address = await freeAddress()
    const ports = [
      `-Dcassandra.native_transport_port=${address.port}`,
      `-Dcassandra.storage_port=${(await freeAddress()).port}`,
      `-Dcassandra.jmx.local.port=${(await freeAddress()).port}`,
    ]
    await image.write('etc/hosts', `127.0.0.1 localhost ${hostname()}\n`)
    await image.run('chmod', 'a+rX', '/', '/etc/hosts')
    // Without `--pdeathsig`, the change of user would let the server outlive the test.
    const user = 'setpriv --reuid=999 --regid=999 --clear-groups --pdeathsig=keep'.split(' ')
    const loopback = ['LISTEN', 'RPC'].map((name) => `CASSANDRA_${name}_ADDRESS=${address.host}`)
    await image.serve(address, ...user, 'env', ...loopback, 'docker-entrypoint.sh', ...ports)
    const to = { ...address, login: {} }
    expect(await inspect(to)).toEqual({ directories, losses: [] })

    const client = pinnedClient(address.port, {})
    onTestFinished(() => client.shutdown())
    await client.execute(`CREATE KEYSPACE fast WITH durable_writes = false
    AND replication = { 'class': 'SimpleStrategy', 'replication_factor': 1 }`)
    expect((await inspect(to)).losses).toMatchObject([
      { id: 'no-durable-writes', text: expect.stringContaining(': fast.') },
    ])
  },
)
