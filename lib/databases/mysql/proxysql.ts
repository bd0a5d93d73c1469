import type { Configuration } from '../../discovery/server-config/configuration.ts'
import type { ProxyRoute } from '../../discovery/topology/pitfalls.ts'

type Row = ReadonlyMap<string, string>

/** A row in any of these lists moves servers between hostgroups. */
const MOVING = ['mysql_(?:group_replication|replication|galera)_hostgroups', 'scheduler']
/** The text has lost its other comments. */
const COMMENT = /(?<!\S)(?:\/\*[^]*?\*\/|\/\/.*)/g
const FIELD = /(\w+)\s*[=:]\s*(?:"([^"]*)"|([^\s,;}]+))/g

const FIX =
  'List all servers in mysql_servers. Let ProxySQL choose the writer, with mysql_group_replication_hostgroups, mysql_galera_hostgroups or mysql_replication_hostgroups.'

/** The hostgroups of ProxySQL's users, as proxysql.cnf has them. Its admin interface may have changed them. */
export function proxySqlRoutes(config: Configuration): ProxyRoute[] {
  const text = config.text.replaceAll(COMMENT, '')
  const servers = rowsOf(text, 'mysql_servers').map((row) => ({
    host: row.get('address') ?? row.get('hostname') ?? '',
    hostgroup: row.get('hostgroup') ?? row.get('hostgroup_id') ?? '0',
  }))
  if (MOVING.some((list) => rowsOf(text, list).length > 0)) {
    return [{ name: 'all hostgroups', hosts: servers.map(({ host }) => host), fix: FIX }]
  }
  const used = rowsOf(text, 'mysql_users').map((row) => row.get('default_hostgroup') ?? '0')
  return [...Map.groupBy(servers, ({ hostgroup }) => hostgroup)]
    .filter(([id]) => used.length === 0 || used.includes(id))
    .map(([id, own]) => ({ name: `hostgroup ${id}`, hosts: own.map(({ host }) => host), fix: FIX }))
}

/** The rows of a list in the format of libconfig: `name = ({ a = 1 }, { a = 2 })`. */
function rowsOf(text: string, name: string): Row[] {
  const list = new RegExp(String.raw`\b${name}\s*[=:]\s*\(((?:"[^"]*"|[^")])*)\)`, 'g')
  return [...text.matchAll(list)]
    .flatMap(([, rows = '']) => rows.match(/\{(?:"[^"]*"|[^"}])*\}/g) ?? [])
    .map((row) => {
      const fields = [...row.matchAll(FIELD)]
      return new Map(fields.map(([, key = '', quoted, bare]) => [key, quoted ?? bare ?? '']))
    })
}
