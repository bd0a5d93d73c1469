import type { Address } from '../../lib/base/model/driver.ts'
import { until } from '../../lib/base/std/poll.ts'
import type { OperationAccess } from '../../lib/traffic/driver/client/access.ts'
import { freeAddress, LabImage } from '../../lib/traffic/driver/testing/lab-image.ts'

/** A real server on loopback. */
export interface SqlServer extends AsyncDisposable {
  readonly access: OperationAccess
  /** Runs statements with the database's own client, and returns its lines. */
  sql(statements: string): Promise<string[]>
  /** Kills it, and starts it on the same files. */
  crash(): Promise<void>
}

export function accessTo(port: number, options: OperationAccess['options'] = {}): OperationAccess {
  return {
    system: 'test',
    dataName: 'zonefall',
    writesTo: '127.0.0.1',
    port,
    deadlineMs: 20_000,
    options,
  }
}

export function startPostgresql(address?: Address): Promise<SqlServer> {
  // Without `--pdeathsig`, the change of user would let the server outlive the test.
  const bin =
    'setpriv --reuid=postgres --regid=postgres --clear-groups --pdeathsig=keep /usr/lib/postgresql/17/bin'
  return start('patroni', address, ({ host, port }) => ({
    install: `${bin}/initdb --auth=trust --no-sync --encoding=UTF8 /tmp/data`,
    serve: `${bin}/postgres -D /tmp/data -k /tmp -h ${host} -p ${port}`,
    client: `${bin}/psql -h ${host} -p ${port} -Atc`,
  }))
}

export function startMysql(): Promise<SqlServer> {
  const mysqld = 'mysqld --no-defaults --user=root --datadir=/tmp/data'
  return start('mysql', undefined, ({ port }) => ({
    install: `${mysqld} --initialize-insecure`,
    serve: `${mysqld} --socket=/tmp/socket --bind-address=127.0.0.1 --port=${port} --loose-mysqlx=OFF`,
    client: `mysql --no-defaults -h 127.0.0.1 -P ${port} -u root -Ne`,
  }))
}

/** PgBouncer in transaction mode. It gives each transaction to the next of its connections. */
export async function startPgbouncer(
  hosts: readonly string[],
  port: number,
): Promise<AsyncDisposable & Pick<SqlServer, 'access'>> {
  const [image, address] = [await LabImage.unpack('pgbouncer'), await freeAddress()]
  const lines = [
    '[databases]',
    `postgres = host=${hosts.join()} port=${port} user=postgres`,
    '[pgbouncer]',
    `listen_addr = ${address.host}`,
    `listen_port = ${address.port}`,
    'unix_socket_dir =',
    'auth_type = any',
    'pool_mode = transaction',
    'server_round_robin = 1',
  ]
  await image.write('pgbouncer.ini', lines.join('\n'))
  await image.run('chmod', 'a+rX', '/', '/pgbouncer.ini')
  const user = 'setpriv --reuid=998 --regid=996 --clear-groups --pdeathsig=keep'.split(' ')
  await image.serve(address, ...user, 'pgbouncer', '/pgbouncer.ini')
  return { access: asProxy(accessTo(address.port)), [Symbol.asyncDispose]: () => image.remove() }
}

export function asProxy(access: OperationAccess): OperationAccess {
  return { ...access, application: { readPort: access.port, isProxied: true } }
}

async function start(
  name: string,
  wanted: Address | undefined,
  commandsFor: (address: Address) => Record<'install' | 'serve' | 'client', string>,
): Promise<SqlServer> {
  const [image, address] = [await LabImage.unpack(name), wanted ?? (await freeAddress())]
  const { install, serve, client } = commandsFor(address)
  const sql = async (statements: string): Promise<string[]> =>
    (await image.run(...client.split(' '), statements)).split('\n')
  const crash = async (): Promise<void> => {
    await image.kill()
    await image.serve(address, ...serve.split(' '))
    await until({ what: name, budget: 'podReady' }, () => sql('SELECT 1').then(() => true, String))
  }
  await image.run('chmod', 'a+rX', '/')
  await image.run(...install.split(' '))
  await crash()
  return { access: accessTo(address.port), sql, crash, [Symbol.asyncDispose]: () => image.remove() }
}
