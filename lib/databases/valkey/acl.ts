/** The commands without which Sentinel completes no failover, and their categories in `ACL CAT`. */
const CATEGORIES: Readonly<Record<string, readonly string[]>> = {
  'client|kill': ['admin', 'dangerous', 'connection', 'slow'],
  'config|rewrite': ['admin', 'dangerous', 'slow'],
  exec: ['transaction', 'slow'],
  info: ['dangerous', 'slow'],
  ping: ['connection', 'fast'],
  slaveof: ['admin', 'dangerous', 'slow'],
  subscribe: ['pubsub', 'slow'],
}

/** Without any one of these, Redis 7.0 and Valkey 9.1 promote no replica. They don't need REPLICAOF. */
export const NEEDED: ReadonlySet<string> = new Set(
  Object.keys(CATEGORIES).map((command) => command.replace(/\|.*/, '').toUpperCase()),
)

/** A user in a file, in a command that writes one, or in the flag `--user`. */
const USER = /(?:^|[\s"']|--)user[ \t]+([\w.-]+)((?:[ \t]+(?!--)\S+)+)/gm

/** Each list of rules that a text gives to this user of the servers, if it has rules for commands. */
export function rulesOfUser(text: string, user: string): string[][] {
  return [...text.replaceAll('\\\n', ' ').matchAll(USER)]
    .filter(([, name]) => name === user)
    .map(([, , rules = '']) => rules.split(/[\s"']+/))
    .filter((rules) => rules.includes('on') && rules.some((rule) => /^[+-]/.test(rule)))
    .filter((rules) => !rules.some((rule) => /^\+sentinel\b|^[+-]?\$/i.test(rule)))
}

/** The rules that allow what a user still lacks for Sentinel's failover, such as `+info`. */
export function missingForSentinel(rules: readonly string[]): string[] {
  const changes = rules.map((rule) =>
    rule
      .toLowerCase()
      .replace(/^allcommands$/, '+@all')
      .replace(/^(nocommands|reset)$/, '-@all'),
  )
  return Object.entries(CATEGORIES).flatMap(([command, categories]) => {
    const names = [
      command,
      command.split('|')[0],
      ...['all', ...categories].map((one) => `@${one}`),
    ]
    const last = changes.findLast((rule) => /^[+-]/.test(rule) && names.includes(rule.slice(1)))
    return last?.startsWith('+') ? [] : [`+${command}`]
  })
}
