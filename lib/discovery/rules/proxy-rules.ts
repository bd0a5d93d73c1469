import { objectOf, type Part } from '../topology/parts.ts'
import type { Rule } from '../topology/rule.ts'
import type { Surroundings } from '../topology/surroundings.ts'

export const PROXY_KEEPS_CONNECTIONS: Rule = {
  id: 'proxy-keeps-connections',
  severity: 'low',
  isSurveyOnly: true,
  summary:
    'A proxy keeps its connections to a lost server, so their clients can hang long after the failover.',
  find: ({ proxies, pitfalls, servers, around }) =>
    proxies.flatMap((proxy) => {
      const fix = haproxyFix(proxy, around) ?? pitfalls?.proxyTimeoutFix?.(proxy, around)
      if (fix === undefined || servers.length < 2) return []
      const reason = `The proxy ${proxy.name} keeps its connections to a lost server. They can hang for up to 15 minutes, until Linux gives up.`
      return [{ reason, fix, object: objectOf(proxy) }]
    }),
}

/** HAProxy stands in front of many systems. A failed check only stops its new connections. */
function haproxyFix(proxy: Part, around: Surroundings): string | undefined {
  const { text } = around.configOf(proxy)
  const hasServers = /^\s*(backend|listen) /m.test(text) && /^\s*server(-template)? /m.test(text)
  if (
    !hasServers ||
    /on-marked-down\s+shutdown-sessions|^\s*(default-)?server.* tcp-ut /m.test(text)
  )
    return undefined
  const check = /^\s*(default-)?server.* check\b/m.test(text) ? '' : 'check '
  return `In each backend of ${proxy.name}, before its servers:\ndefault-server ${check}on-marked-down shutdown-sessions`
}
