import { z } from 'zod'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { iniParser } from '../../discovery/server-config/formats.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'
import type { Part } from '../../discovery/topology/parts.ts'
import type { ProxyRoute } from '../../discovery/topology/pitfalls.ts'
import { labelsOf } from '../../discovery/topology/settings.ts'
import type { Surroundings } from '../../discovery/topology/surroundings.ts'

const PGBOUNCER: Dialect = {
  files: /\.ini$/,
  parse: iniParser(/^pgbouncer$/),
  variables: /^(PGBOUNCER_)?/,
}
/** Keepalives don't help, because Linux sends none while data waits for its acknowledgement. */
const TIMEOUTS = ['tcp_user_timeout', 'query_timeout']

/** Bitnami's image takes a whole line from each `PGBOUNCER_DSN_N`. A comment begins with `;`. */
const DATABASE_LINE =
  /^[ \t]*(?:PGBOUNCER_DSN_\d+=)?([^\s=;]+)[ \t]*=(?:.*[ \t])?host[ \t]*=[ \t]*'?([^\s'"]+)/gm
const URL_VARIABLE = /^DATABASE_URLS?$/
const URL = /:\/\/(?:[^\s,]*@)?([^\s:/,]+)[^\s/,]*\/([^\s?,]*)/g
const HOST_VARIABLE = /^(DB|DATABASES?|POSTGRESQL)_HOST$/

const poolerSchema = z.object({
  spec: z.object({
    pgbouncer: z.object({ parameters: z.record(z.string(), z.unknown()).optional() }).optional(),
  }),
})

/** The hosts in the section `[databases]`, or in the variables from which an image writes it. */
export function pgbouncerRoutes(config: Configuration): ProxyRoute[] {
  const route = (database: string, list: string): ProxyRoute => ({
    name: database === '*' ? 'all databases' : `database ${database}`,
    hosts: list.split(','),
    fix: 'In place of that pod, name a Service that follows a failover.',
  })
  const lines = [...config.text.matchAll(DATABASE_LINE)]
  const valuesOf = (name: RegExp): string[] =>
    config.hasImage(/pgbouncer/) ? config.variables(name).map(({ value }) => value) : []
  const urls = valuesOf(URL_VARIABLE).flatMap((value) => [...value.matchAll(URL)])
  return [
    ...lines.map(([, database = '', list = '']) => route(database, list)),
    ...valuesOf(HOST_VARIABLE).map((list) => route('*', list)),
    ...urls.map(([, host = '', database]) => route(database || '*', host)),
  ]
}

/** How to make a PgBouncer close its connections to a lost server; undefined if it does, or if its settings were not read. */
export function pgbouncerTimeoutFix(proxy: Part, around: Surroundings): string | undefined {
  const name = labelsOf(proxy)['cnpg.io/poolerName']
  if (name !== undefined) {
    const pooler = poolerSchema.safeParse(
      around.object('Pooler', proxy.shared.namespace, name),
    ).data
    const parameters = pooler?.spec.pgbouncer?.parameters ?? {}
    if (!pooler || TIMEOUTS.some((key) => Number(parameters[key]) > 0)) return undefined
    return `In the spec of Pooler ${name}:\npgbouncer:\n  parameters:\n    tcp_user_timeout: '10000'`
  }
  const config = around.configOf(proxy)
  const settings = config.settings(PGBOUNCER)
  const hasFile = config.mentions(/^\s*\[pgbouncer\]/m)
  const hasVariables =
    config.hasImage(/pgbouncer/) &&
    config.variables(/^(DB_HOST|DATABASES?_(URLS?|HOST)|POSTGRESQL_HOST)$/).length > 0
  if (!hasFile && !hasVariables) return undefined
  if (TIMEOUTS.some((key) => settings.values(key).some(({ value }) => !/^0*$/.test(value))))
    return undefined
  return `In the section [pgbouncer] of the settings of ${proxy.name}:\ntcp_user_timeout = 10000`
}
