import type { ShownLogin, Variables, VariableSource } from '../../base/model/variables.ts'
import { parseProperties } from '../../discovery/server-config/formats.ts'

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
  if (user === undefined || text === undefined) {
    return demandsSasl(all, configuration)
      ? { username: 'unknown', password: 'unknown' }
      : undefined
  }
  const [, variable] = /^\$[({]?(\w+)[)}]?$/.exec(text) ?? []
  const password = variable === undefined ? { text } : (all[variable] ?? 'unknown')
  return { username: { text: user }, password }
}

/** Whether the clients' listener, which is on port 9092, has a protocol with SASL. */
function demandsSasl(all: Variables['all'], configuration: readonly string[]): boolean {
  const inFiles = new Map(configuration.flatMap((text) => parseProperties(text) ?? []))
  const listed = (setting: string): string[] => {
    const name = setting.toUpperCase().replaceAll('.', '_')
    const value = all[`KAFKA_${name}`] ?? all[`KAFKA_CFG_${name}`]
    const text = typeof value === 'object' && 'text' in value ? value.text : inFiles.get(setting)
    return (text ?? '').split(',').map((one) => one.trim())
  }
  const name = listed('listeners')
    .find((one) => one.endsWith(':9092'))
    ?.split(':')[0]
  if (name === undefined) return false
  const mapped = listed('listener.security.protocol.map').find((one) => one.startsWith(`${name}:`))
  return (mapped?.split(':')[1] ?? name).startsWith('SASL_')
}

function firstOf(list: VariableSource): VariableSource {
  return typeof list === 'object' && 'text' in list ? { text: list.text.split(',')[0] ?? '' } : list
}
