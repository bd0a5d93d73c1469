import { bestSource, type Source } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import {
  type Entry,
  linesOf,
  type Parser,
  unquoted,
} from '../../discovery/server-config/formats.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'
import { turnedOn } from '../../discovery/server-config/turned-on.ts'
import type { TlsSettings } from '../../discovery/topology/system.ts'

/** valkey.conf, redis.conf and sentinel.conf. `sentinel monitor` is the name of one directive. */
export const parseValkeyConf: Parser = (text) =>
  linesOf(text).flatMap((line): Entry[] => {
    if (line.startsWith('#')) return []
    const words = (line.match(/"(?:\\.|[^"\\])*"|'[^']*'|\S+/g) ?? []).map(unquoted)
    const length = words[0]?.toLowerCase() === 'sentinel' ? 2 : 1
    return words[0] ? [[words.slice(0, length).join(' '), words.slice(length).join(' ')]] : []
  })

/** For servers and Sentinels. */
export const VALKEY: Dialect = {
  files: /\.conf$/,
  parse: parseValkeyConf,
  programs: /^(redis|valkey)(-server|-sentinel|-stack(-server)?)?$/,
  repeatable: /^(sentinel\.|save$|rename\.command$)/,
}

export const TO_WRITE = ['min-replicas-to-write', 'min-slaves-to-write']

export const VALKEY_TLS: TlsSettings = {
  required: turnedOn(/(REDIS|VALKEY)_TLS_ENABLED/, /tls-port\W+[1-9]/),
  needsCertificate: turnedOn(/tls.auth.clients/),
}

/** What shows that servers run in cluster mode. The variable is that of Opstree's image. */
export function clusterModeIn(config: Configuration): Source | undefined {
  return bestSource(
    config.hasImage(/^(redis|valkey)-cluster$/),
    config.variables(/^SETUP_MODE$/, /^cluster$/),
    config
      .settings(VALKEY)
      .booleans('cluster-enabled')
      .filter(({ value }) => value),
  )
}
