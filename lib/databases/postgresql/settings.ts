import {
  beforeComment,
  type Entry,
  linesOf,
  type Parser,
  unquoted,
} from '../../discovery/server-config/formats.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'

/** postgresql.conf, in which the equals sign is optional. */
export const parsePostgresqlConf: Parser = (text) =>
  linesOf(text).flatMap((line): Entry[] => {
    const [, name, value = ''] = /^([\w.]+)\s*=?\s*(.*)$/.exec(beforeComment(line)) ?? []
    return name === undefined ? [] : [[name, unquoted(value).replaceAll("''", "'")]]
  })

export const POSTGRES: Dialect = {
  files: /\.conf$/,
  parse: parsePostgresqlConf,
  programs: /^postgres$/,
}
