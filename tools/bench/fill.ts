/** Compares the speed of a fill with `pgbench -i` and `sysbench prepare`, on real servers over loopback. It needs root. */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { mysqlFacts } from '../../lib/databases/mysql/facts.ts'
import { postgresqlFacts } from '../../lib/databases/postgresql/facts.ts'
import type { BundledDatabase } from '../../lib/traffic/agent/bundle.ts'
import { fillDatabase } from '../../lib/traffic/agent/remote/fill-database.ts'
import { LocalClients } from '../../test/own-load/local-clients.ts'
import { type SqlServer, startMysql, startPostgresql } from '../../test/own-load/servers.ts'

const [MIB, ROUNDS] = [200, 3]

const inPostgresql = (table: string): string => `SELECT pg_total_relation_size('${table}')`
const inMysql = (tables: string): string =>
  `SELECT SUM(file_size) FROM information_schema.innodb_tablespaces WHERE name LIKE '${tables}'`

interface Rival {
  readonly command: string
  /** Removes its tables. */
  readonly drop: string
  /** Returns the bytes of its tables, and those of ours. */
  readonly sizes: readonly [string, string]
}

/** Both are measured by the bytes that the server has stored. */
async function compare(
  server: SqlServer,
  facts: BundledDatabase,
  { command, drop, sizes }: Rival,
): Promise<void> {
  await using clients = new LocalClients(server.access, { name: 'bench', zones: ['a', 'b', 'c'] })
  const agents = await clients.prepare(facts)
  const [program = '', ...args] = command.split(' ')
  const speedOf = async (size: string, work: () => Promise<unknown>): Promise<number> => {
    const beganMs = performance.now()
    await work()
    const seconds = (performance.now() - beganMs) / 1000
    return Number((await server.sql(size)).at(-1)) / 2 ** 20 / seconds
  }
  for (let round = 0; round < ROUNDS; round += 1) {
    await server.sql(drop)
    const theirs = await speedOf(sizes[0], () => promisify(execFile)(program, args))
    const ours = await speedOf(sizes[1], () =>
      fillDatabase(agents, { seed: 's', blocks: MIB + round }, () => undefined),
    )
    console.log(
      `${program}: ${theirs.toFixed(0)} MiB/s, zonefall: ${ours.toFixed(0)} MiB/s, ${(ours / theirs).toFixed(2)} ×`,
    )
  }
}

{
  await using server = await startPostgresql()
  await compare(server, postgresqlFacts, {
    command: `pgbench -i -q -s 15 -h 127.0.0.1 -p ${server.access.port} -U postgres postgres`,
    drop: 'DROP TABLE IF EXISTS pgbench_accounts',
    sizes: [inPostgresql('pgbench_accounts'), inPostgresql('zonefall.filled')],
  })
}
{
  await using server = await startMysql()
  await compare(server, mysqlFacts, {
    command: `sysbench --mysql-host=127.0.0.1 --mysql-port=${server.access.port} --mysql-user=root --threads=3 --tables=3 --table-size=300000 oltp_read_write prepare`,
    drop: 'DROP DATABASE IF EXISTS sbtest; CREATE DATABASE sbtest',
    sizes: [inMysql('sbtest/%'), inMysql('zonefall/filled')],
  })
}
