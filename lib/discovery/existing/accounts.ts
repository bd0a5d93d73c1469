import type { DatabaseAccess } from '../../base/model/database-access.ts'
import type { Holder } from './holders.ts'

export type Credentials = NonNullable<DatabaseAccess['credentials']>

/** Accounts for one task, which may not create tables. */
const SERVICE_ACCOUNT =
  /(^|[^a-z])(repl(ica(tion|tor)?)?|standby|repmgr|monitor(ing)?|exporter|metrics|(xtra)?backup|pgbouncer|pooler|router|reaper|medusa|jmx|pmm|(cluster|user).?admin)/i
/** Keys that are named after the administrator: `root`, `mysql-root-password`. */
const ADMIN_KEY = /^(?:[a-z]+[-_])?(root|postgres)(?:[-_]?password)?$/i

/** The logins in these Secrets that could write the test's data. Equal ones count once. */
export function accountsIn(holders: readonly Holder[]): Credentials[] {
  const found = new Map<string, Credentials>()
  for (const { metadata, data } of holders.filter(({ kind }) => kind === 'Secret')) {
    for (const [passwordKey, password] of Object.entries(data)) {
      const account = accountFor(passwordKey, Object.keys(data))
      if (!account) continue
      const user = account.username ?? data[account.usernameKey] ?? ''
      const id = JSON.stringify([user, password])
      if (SERVICE_ACCOUNT.test(`${passwordKey} ${user}`) || found.has(id)) continue
      found.set(id, { secret: metadata.name, ...account, passwordKey, ...databaseIn(data) })
    }
  }
  return [...found.values()]
}

/** The database that a Secret names beside its login. */
export function databaseIn({ dbname, database = dbname }: Holder['data']): { database?: string } {
  return database === undefined || ['', '*'].includes(database) ? {} : { database }
}

function accountFor(
  passwordKey: string,
  keys: readonly string[],
): Pick<Credentials, 'username' | 'usernameKey'> | undefined {
  const [, prefix] = /^(.*)password$/i.exec(passwordKey) ?? []
  const usernameKey = keys.find(
    (key) => prefix !== undefined && /^(.*)user(?:name)?$/i.exec(key)?.[1] === prefix,
  )
  if (usernameKey !== undefined) return { usernameKey }
  const username = ADMIN_KEY.exec(passwordKey)?.[1]?.toLowerCase()
  return username === undefined ? undefined : { username, usernameKey: 'username' }
}
