import { vi } from 'vitest'
import { MySqlClient } from '../../fixtures/mysql/client.ts'
import { MySqlFixture } from '../../fixtures/mysql/fixture.ts'
import { mysql } from '../../lib/databases/mysql/database.ts'
import { mysqlDriver } from '../../lib/databases/mysql/driver/mysql-driver.ts'
import type { SqlRow } from '../../lib/databases/sql/pod-connection.ts'
import type { Bench } from './frame.ts'
import { answerCommands, answerSql, contextWith, named, type Server, server } from './servers.ts'

export interface MySqlServer extends Server {
  readonly id: number
  isReadOnly: boolean
  /** Undefined for a server that follows nobody. */
  isFollowing: boolean | undefined
  /** Undefined without the database `test`. */
  messages: string[] | undefined
  /** Its transactions, one GTID each. */
  gtids: string[]
  semisync: Record<string, string | number>
  /** The number of the error with which it answers every write. */
  writeError?: number
}

/** A MySQL whose first server is the primary. A case changes it, and then calls a matcher. */
export interface MySqlWorld {
  readonly mysql: MySqlFixture
  readonly primary: MySqlServer
  readonly replica: MySqlServer
  /** The Service for reads leads to each of these in turn. */
  readers: MySqlServer[]
  /** What the program `mysql` says instead of an answer. */
  clientError?: string
}

export async function mysqlWorld(bench: Bench, count = 2): Promise<MySqlWorld> {
  const [primary, replica] = [mysqlServer(0), mysqlServer(1)]
  const servers = [primary, replica].slice(0, count)
  const context = await contextWith(bench, mysql, servers)
  const world: MySqlWorld = { mysql: new MySqlFixture(context), primary, replica, readers: servers }
  answerSql(mysqlDriver, (pod, ...asked) => answer(named(servers, pod), ...asked))
  vi.spyOn(MySqlClient, 'start').mockResolvedValue(
    Reflect.construct(MySqlClient, [context, 'db', []]),
  )
  answerCommands((_pod, command) => {
    if (world.clientError !== undefined)
      return { stdout: '', stderr: world.clientError, exitCode: 1 }
    if (command[0] === 'bash') return readOften(world.readers, command)
    const written = [...command.join(' ').matchAll(/VALUES \('(.*?)'\)/g)]
    for (const { messages } of servers) messages?.push(...written.map(([, text = '']) => text))
    return ''
  })
  return world
}

function mysqlServer(index: number): MySqlServer {
  return {
    ...server(index),
    id: 100 + index,
    isReadOnly: index > 0,
    isFollowing: index > 0 || undefined,
    messages: [],
    gtids: ['uuid-100:1'],
    semisync: {
      status: 'ON',
      clients: 1,
      no_tx: 0,
      yes_tx: 0,
      wait_sessions: 0,
      timeout: 10_000,
      wait_point: 'AFTER_SYNC',
    },
  }
}

/** The output of `MySqlClient.runOften`. */
function readOften(readers: readonly MySqlServer[], command: readonly string[]): string {
  const [, , script = '', , statements = ''] = command
  const length = Number(/seq (\d+)/.exec(script)?.[1])
  return Array.from({ length }, (_, turn) => readers[turn % readers.length] ?? [])
    .flat()
    .flatMap((one) => statements.split('; ').flatMap((statement) => answer(one, statement, [])))
    .map((row) => Object.values(row).join('\t'))
    .join('\n')
}

function answer(one: MySqlServer, statement: string, parameters: readonly unknown[]): SqlRow[] {
  const has = (words: string) => statement.includes(words)
  if (has('WHERE Variable_name IN')) {
    const read_only = one.isReadOnly ? 'ON' : 'OFF'
    const all = variables({ server_id: one.id, server_uuid: `uuid-${one.id}`, read_only })
    return all.filter((row) => parameters.includes(row['Variable_name']))
  }
  if (has('semi')) return variables(one.semisync, 'rpl_semi_sync_source_')
  if (has('VERSION()')) return [{ version: '8.0.33' }]
  if (has('REPLICA STATUS')) return one.isFollowing === undefined ? [] : [statusOf(one)]
  if (has('MASTER STATUS')) return [{ File: 'bin.000001', Position: 4 }]
  if (has('POS_WAIT')) return [{ events: one.isFollowing ? 0 : null }]
  if (has('@@server_id')) return [{ id: one.id }]
  if (has('gtid_executed')) return [{ mode: 'ON', executed: one.gtids.join() }]
  if (has('GTID_SUBTRACT')) {
    const [of = [], from = []] = parameters.map((set) => String(set).split(','))
    return [{ missing: of.filter((gtid) => !from.includes(gtid)).join() }]
  }
  if (has('SHOW DATABASES')) return one.messages ? [{ Database: 'test' }] : []
  if (has('SELECT message')) return (one.messages ?? []).map((message) => ({ message }))
  if (has("SELECT '")) return [{ text: statement.split("'")[1] }]
  if (!has('INSERT')) throw new TypeError(`The stand-in has no answer to ${statement}`)
  const errno = one.writeError ?? (one.isReadOnly ? 1290 : undefined)
  if (errno === undefined) return []
  throw Object.assign(new Error(`Error ${errno}`), { errno })
}

function variables(values: Record<string, string | number>, prefix = ''): SqlRow[] {
  return Object.entries(values).map(([name, value]) => ({
    Variable_name: `${prefix}${name}`,
    Value: String(value),
  }))
}

function statusOf({ isFollowing }: MySqlServer): SqlRow {
  return {
    Source_Host: 'db-0.db',
    Replica_IO_Running: isFollowing ? 'Yes' : 'No',
    Replica_SQL_Running: 'Yes',
    Last_IO_Error: '',
    Last_SQL_Error: '',
    Seconds_Behind_Source: 0,
    Source_Log_File: 'bin.000001',
    Read_Source_Log_Pos: 4,
  }
}
