import type { ShownLogin, Variables, VariableSource } from '../../base/model/variables.ts'
import { aclsOf } from './acl.ts'

/** Those of Bitnami's images and of most operators, of the chart redis-ha, and of the clients. */
const PASSWORDS = ['VALKEY_PASSWORD', 'REDIS_PASSWORD', 'AUTH', 'VALKEYCLI_AUTH', 'REDISCLI_AUTH']
/** The keys under which Valkey's own chart has the password of the user `default`. */
const ACL_KEYS = ['default-password', 'default']

/** The public images have no variable for the password, so it may be in a flag or a file. */
export function login(
  variables: Variables,
  configuration: readonly string[],
): ShownLogin | undefined {
  const text = configuration.join('\n')
  const rules = configuration.map((one) => rulesInSettings(one)).find(Boolean)
  if (rules?.includes('off')) return { username: 'unknown', password: 'unknown' }
  const [known] = PASSWORDS.flatMap((name) => variables.all[name] ?? [])
  const password = known ?? requiredPassword(variables, text) ?? aclPassword(variables, text, rules)
  return password && { username: { text: 'default' }, password }
}

/** The rules of the user `default` in a server's settings. Sentinel's file and an ACL file are not those. */
function rulesInSettings(text: string): readonly string[] | undefined {
  const isOfServer = /^[ \t]*(?!user\s)[a-z]/m.test(text) && !/^[ \t]*sentinel\s/m.test(text)
  return isOfServer ? aclsOf(text, 'default').find((acl) => acl.isDirective)?.rules : undefined
}

function requiredPassword({ all }: Variables, configuration: string): VariableSource | undefined {
  const setting = /^[^#\n]*\brequirepass\s+(?:"([^"\n]*)"|'([^'\n]*)'|([^\s"']+))/m
  const text = setting.exec(configuration)?.slice(1).join('')
  if (!text) return undefined
  const [, variable = ''] = /^\$[({]?(\w+)[)}]?$/.exec(text) ?? []
  // Scripts of charts have the flag also if no password is set.
  return text.startsWith('$') ? all[variable] : { text }
}

/** An ACL file that doesn't name the user `default` lets everybody in. */
function aclPassword(
  { mountedSecrets = [] }: Variables,
  configuration: string,
  inSettings: readonly string[] | undefined,
): VariableSource | undefined {
  if (!inSettings && !/^[^#\n]*\baclfile\s/m.test(configuration)) return undefined
  const rules = inSettings ?? aclsOf(configuration, 'default')[0]?.rules
  if (rules?.includes('nopass') && !rules.includes('off')) return undefined
  const plain = rules?.find((rule) => /^>[^$]+$/.test(rule))
  if (plain !== undefined) return { text: plain.slice(1) }
  const [mounted] = mountedSecrets.flatMap(({ secret, keys }) =>
    ACL_KEYS.filter((key) => keys?.includes(key)).map((key) => ({ secret, key })),
  )
  const mayBeInSecret = mountedSecrets.some(({ keys }) => keys && !keys.includes('tls.key'))
  return mounted ?? (rules || mayBeInSecret ? 'unknown' : undefined)
}
