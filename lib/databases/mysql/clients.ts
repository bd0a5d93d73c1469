/** What scripts may say to MySQL and MariaDB. */
import type { PodConfig, Variable } from '../../discovery/server-config/pod-config.ts'
import { type Client, requestsOf } from '../../discovery/server-config/requests.ts'

/** Statements about data, accounts and plugins, and those that make a server join the others. */
const HARMLESS =
  /^(SELECT|SHOW|STATUS|USE|CREATE|ALTER|DROP|RENAME|TRUNCATE|INSERT|REPLACE|UPDATE|DELETE|GRANT|REVOKE|FLUSH|ANALYZE|OPTIMIZE|CHECK(SUM)?|PURGE|BEGIN|COMMIT|(UN)?LOCK|INSTALL|CLONE|SHUTDOWN|CHANGE (MASTER|REPLICATION SOURCE)|(START|STOP|RESET) (TRANSACTION|GROUP_REPLICATION|REPLICA|SLAVE|MASTER|BINARY LOGS))\b/i
/** These turn such a statement into one that changes the cluster, or how it keeps its data. */
const NOT_HARMLESS =
  /\b(group_replication|asynchronous_connection_failover)_\w+ ?\(|^CREATE .*\bEVENT\b|ENGINE ?=? ?(MyISAM|MEMORY)|READ LOCK|DISABLE INNODB|(SOURCE|MASTER)_DELAY/i
const ROUTINE = /^[\W\d]*CREATE\b[^;(]*\b(PROCEDURE|FUNCTION|TRIGGER)\b/i
const OF_SERVER = /(?:\b(?:GLOBAL|PERSIST(?:_ONLY)?) |@@(?:GLOBAL|PERSIST(?:_ONLY)?)\.)/i
const ASSIGNMENT = /(?:^SET|,) ?(?:\w+ |@@\w+\.)?([\w$]+) ?:?= ?('[^']*'|"[^"]*"|[^,]*)/gi
/** The settings that decide a failover, or what outlives a crash. */
const DECIDING =
  /^(group_replication|wsrep|rpl|innodb_(flush|doublewrite)|sync_binlog|default_storage)/i

export const MYSQL_CLIENTS: readonly Client[] = [
  {
    program: /^(mysql|mariadb)$/,
    language: { option: /^(-[ABENfnrstv]*e|--execute=?)/, files: /\.sql$/, delimit },
    libraries: /\b(pymysql|mysql\.connector|MySQLdb|mysql2)\b/,
    understands({ text: written }, { pod, setsUpServer }) {
      const text = written.replace(/^\/\*M?!\d* ?/, '')
      if (!/^SET /i.test(text)) return HARMLESS.test(text) && !NOT_HARMLESS.test(text)
      // A Job runs once, so it may found the group.
      const [, founds] =
        /^SET GLOBAL group_replication_bootstrap_group ?= ?(\w+)$/i.exec(text) ?? []
      if (founds && (pod.workload.startsWith('Job/') || /^(off|0)$/i.test(founds))) return true
      if (/^SET \$/i.test(text) || /force_members|^SET \w+ \$/i.test(text)) return false
      return setsUpServer || !settingsIn(text).some(([name]) => DECIDING.test(name))
    },
  },
  {
    program: /^(mysql|mariadb)-?admin$/,
    options: /^(-[hPuS]|--(host|port|user|socket))$/,
    asks: /^(ping|status|version)\W*$/,
    understands: ({ text }) =>
      /^((ping|(extended-)?status|version|variables|shutdown|flush-\w+)( |$))*$|^(password|create) /.test(
        text,
      ),
  },
  {
    program: /^mysqlsh$/,
    // Oracle's operator runs its own code in this way.
    understands: ({ text }) => text.startsWith('mysqloperator '),
    leaves: /\b(remove[_-]?instance|dissolve)\b/i,
  },
]

/** Between two DELIMITER lines, the semicolons in the body of a routine end no statement. */
function delimit(script: string): string {
  return script.replaceAll(
    /^\s*DELIMITER +(\S+)\s([^]*?)^\s*DELIMITER +;\s*$/gim,
    (_all, end: string, block: string) =>
      block
        .split(end)
        .map((one) => (ROUTINE.test(one) ? one.replaceAll(';', ' ') : one))
        .join(';'),
  )
}

/** The names and values that a statement sets for the whole server. */
export function settingsIn(statement: string): [name: string, value: string][] {
  if (!OF_SERVER.test(statement)) return []
  return Array.from(statement.matchAll(ASSIGNMENT), ([, name = '', value = '']) => [
    name.toLowerCase(),
    value.trim().replaceAll(/^['"]|['"]$/g, ''),
  ])
}

/** The settings that a pod makes by statements. They are certain if each start sends them. */
export function sentSettings(pod: PodConfig): Variable[] {
  return requestsOf(pod, MYSQL_CLIENTS)
    .filter(({ role }) => role !== 'preStop')
    .flatMap(({ text = '', role, when, isReached }) => {
      const isSure = role !== 'mounted' && isReached && when.every((one) => one === true)
      const source = isSure ? ('field' as const) : ('guess' as const)
      return settingsIn(text).map(([name, value]) => ({ name, value, source }))
    })
}
