import type { ShownLogin, Variables } from '../../base/model/variables.ts'
import { parseYaml } from '../../discovery/server-config/formats.ts'
import { parseScript } from '../../discovery/server-config/shell.ts'

/** The variables with user and password: Docker's image, MongoDB's, Bitnami's, Percona's operator. */
const ACCOUNTS = [
  ['MONGO_INITDB_ROOT_USERNAME', 'MONGO_INITDB_ROOT_PASSWORD'],
  ['MONGODB_INITDB_ROOT_USERNAME', 'MONGODB_INITDB_ROOT_PASSWORD'],
  ['MONGODB_ROOT_USER', 'MONGODB_ROOT_PASSWORD'],
  ['MONGODB_DATABASE_ADMIN_USER', 'MONGODB_DATABASE_ADMIN_PASSWORD'],
] as const

/** A key file for the members also makes clients log in. */
const FLAG = /^--(auth$|keyFile(=|$))/
const SETTING = /^security\.(authorization=enabled$|keyFile=.)/

export function login(
  { all }: Variables,
  configuration: readonly string[],
): ShownLogin | undefined {
  for (const [user, secret] of ACCOUNTS) {
    const password = all[secret]
    if (password) return { username: all[user] ?? { text: 'root' }, password }
  }
  const isOptional = configuration.some((text) => text.includes('transitionToAuth'))
  const isAsked = !isOptional && configuration.some((text) => asksForLogin(text))
  return isAsked ? { username: 'unknown', password: 'unknown' } : undefined
}

/** @param text an argument, a script or a file. A flag that a script may leave out doesn't count */
function asksForLogin(text: string): boolean {
  const words = parseScript(text).commands.flatMap((one) => (one.isAlwaysRun ? one.words : []))
  return (
    words.some((word) => FLAG.test(word)) ||
    (parseYaml(text) ?? []).some((entry) => SETTING.test(entry.join('=')))
  )
}
