import { type Entry, linesOf, type Parser, unquoted } from '../../server-config/formats.ts'
import type { Dialect } from '../../server-config/settings.ts'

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
  repeatable: /^(sentinel\.|save$)/,
}
