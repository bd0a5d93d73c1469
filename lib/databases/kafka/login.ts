import type { ShownLogin, Variables, VariableSource } from '../../model/variables.ts'

/** The first client of Bitnami's image, or else an account in the JAAS settings of SASL/PLAIN. */
export function login(
  { all }: Variables,
  configuration: readonly string[],
): ShownLogin | undefined {
  const { KAFKA_CLIENT_USERS: users, KAFKA_CLIENT_PASSWORDS: passwords } = all
  if (users && passwords) {
    // A run can't take one of several passwords out of a Secret's key.
    const isList = typeof users === 'object' && 'text' in users && users.text.includes(',')
    const isInText = typeof passwords === 'object' && 'text' in passwords
    return {
      username: firstOf(users),
      password: isList && !isInText ? 'unknown' : firstOf(passwords),
    }
  }
  const [, user, text] =
    /^[^#\n]*?\buser_([\w.-]+)\s*=\s*"([^"]*)"/m.exec(configuration.join('\n')) ?? []
  if (user === undefined || text === undefined) return undefined
  const [, variable] = /^\$[({]?(\w+)[)}]?$/.exec(text) ?? []
  const password = variable === undefined ? { text } : (all[variable] ?? 'unknown')
  return { username: { text: user }, password }
}

function firstOf(list: VariableSource): VariableSource {
  return typeof list === 'object' && 'text' in list ? { text: list.text.split(',')[0] ?? '' } : list
}
