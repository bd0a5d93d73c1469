import type { ShownLogin, Variables } from '../../base/model/variables.ts'
import { parseYaml } from '../../discovery/server-config/formats.ts'

/** The variables for a password, its user and its database. Those of superusers come first. */
const LOGINS: readonly (readonly string[])[] = [
  ['PATRONI_SUPERUSER_PASSWORD', 'PATRONI_SUPERUSER_USERNAME'],
  // Zalando's Spilo
  ['PGPASSWORD_SUPERUSER', 'PGUSER_SUPERUSER'],
  // Bitnami's images, and Docker's official one
  ['POSTGRES_POSTGRES_PASSWORD'],
  ['POSTGRESQL_POSTGRES_PASSWORD'],
  ['POSTGRES_PASSWORD', 'POSTGRES_USER', 'POSTGRES_DB', 'POSTGRES_DATABASE'],
  ['POSTGRESQL_PASSWORD', 'POSTGRESQL_USERNAME', 'POSTGRESQL_DATABASE'],
  ['PGPASSWORD', 'PGUSER', 'PGDATABASE'],
]

const PATRONI_ACCOUNT = 'postgresql.authentication.superuser'
/** A line of pg_hba.conf for clients on the network, also as an item in YAML. The group is its method. */
const HOST_RULE =
  /^[ \t"'-]*host(?:no)?(?:ssl)?[ \t]+(?!replication\s)\S+[ \t]+\S+[ \t]+(?!127\.|::1\b|localhost|samehost)[^#\n]*?[ \t](trust|cert|md5|scram-sha-256|password)\b/gm

export function login(
  variables: Variables,
  configuration: readonly string[],
): ShownLogin | undefined {
  const found = inVariables(variables) ?? configuration.flatMap((text) => inPatronisFile(text))[0]
  if (found || !asksForPassword(variables, configuration)) return found
  return { username: { text: 'postgres' }, password: 'unknown' }
}

function inPatronisFile(text: string): ShownLogin[] {
  const settings = new Map(parseYaml(text))
  const password = settings.get(`${PATRONI_ACCOUNT}.password`)
  const username = settings.get(`${PATRONI_ACCOUNT}.username`) ?? 'postgres'
  // A script fills in a template.
  if (!password || /\$[{(A-Z]|\{\{/.test(username + password)) return []
  return [{ username: { text: username }, password: { text: password }, database: 'postgres' }]
}

function asksForPassword({ all, hasOthers }: Variables, configuration: readonly string[]): boolean {
  const method = all['POSTGRES_HOST_AUTH_METHOD']
  const methods = [
    ...(typeof method === 'object' && 'text' in method ? [method.text] : []),
    ...Array.from(configuration.join('\n').matchAll(HOST_RULE), ([, one]) => one),
  ]
  const isOpen =
    'ALLOW_EMPTY_PASSWORD' in all || methods.some((one) => one === 'trust' || one === 'cert')
  return !isOpen && (hasOthers || methods.length > 0)
}

function inVariables({ all }: Variables): ShownLogin | undefined {
  for (const names of LOGINS) {
    const [password, username = { text: 'postgres' }, ...databases] = names.map((name) => all[name])
    if (password === undefined) continue
    // Without a name, the server looks for a database that is called like the user.
    const database = databases.length === 0 ? { text: 'postgres' } : databases.find(Boolean)
    const isKnown = typeof database === 'object' && 'text' in database
    return { username, password, ...(isKnown ? { database: database.text } : {}) }
  }
  return undefined
}
