/** Parsers for the formats in which servers take their settings. None of them throws. */
import { parse } from 'yaml'

export type Entry = readonly [name: string, value: string]

/** The entries of a text in their order; undefined if the text doesn't have the format. */
export type Parser = (text: string) => Entry[] | undefined

/** An alias can make a document contain itself. */
const MAX_DEPTH = 8

/**
 * YAML or JSON, as in patroni.yaml, mongod.conf and cassandra.yaml. A name is the path to a value:
 * `bootstrap.dcs.ttl`. The items of a list are joined by commas.
 */
export const parseYaml: Parser = (text) => {
  try {
    // The servers' own parsers follow YAML 1.1, in which `on` and `no` are booleans.
    const document: unknown = parse(text, { version: '1.1', uniqueKeys: false, logLevel: 'error' })
    if (document === null) return []
    return isCollection(document) ? flatten(document, []) : undefined
  } catch {
    return undefined
  }
}

function isCollection(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

function flatten(value: unknown, path: readonly string[]): Entry[] {
  if (path.length > MAX_DEPTH) return []
  const items: unknown[] = Array.isArray(value) ? value : [value]
  const mappings = items.filter(isCollection)
  if (mappings.length === 0) return [[path.join('.'), items.join()]]
  return mappings.flatMap((mapping) =>
    Object.entries(mapping).flatMap(([key, inner]) => flatten(inner, [...path, key])),
  )
}

/**
 * An INI file, such as my.cnf or pgbouncer.ini. An option without a value is switched on.
 *
 * @param sections those that the server reads. Lines before the first section are in the section ''
 */
export function iniParser(sections: RegExp): Parser {
  return (text) => {
    let section = ''
    return linesOf(text).flatMap((whole): Entry[] => {
      const line = beforeComment(whole)
      section = /^\[(.*)\]$/.exec(line)?.[1]?.trim() ?? section
      const [, name, value = 'on'] = /^([\w.*-]+)\s*(?:=\s*(.*))?$/.exec(line) ?? []
      return name !== undefined && sections.test(section) ? [[name, unquoted(value)]] : []
    })
  }
}

/** Java's properties, as in server.properties and zoo.cfg. Only a whole line can be a comment. */
export const parseProperties: Parser = (text) =>
  linesOf(text)
    .filter((line) => !/^[#!]/.test(line))
    .join('\n')
    .replaceAll('\\\n', '')
    .split('\n')
    .flatMap((line): Entry[] => {
      const [, name, value = ''] = /^([^\s=:]+)\s*[=:]?\s*(.*)$/.exec(line) ?? []
      return name === undefined ? [] : [[name, value]]
    })

/** These flags take a whole setting: `-c wal_level=replica`, `-Dname=value`. */
const TAKES_SETTING = /^(?:-c|-E|--override)$/

/** The flags of a command line. A value is all that stands before the next flag; without one it is `on`. */
export function parseFlags(args: readonly string[]): Entry[] {
  const groups: string[][] = []
  for (const word of args) {
    if (/^--?[a-z]/i.test(word)) groups.push([word])
    else groups.at(-1)?.push(word)
  }
  return groups.map(([flag = '', ...rest]): Entry => {
    const words = TAKES_SETTING.test(flag)
      ? rest
      : [flag.replace(/^-[DE](?=.*=)|^--?/, ''), ...rest]
    const [first = '', ...values] = words
    const [, name = '', value] = /^([^=\s]*)(?:[=\s]([^]*))?$/.exec(first) ?? []
    return [name, value ?? (values.length > 0 ? values.join(' ') : 'on')]
  })
}

export function linesOf(text: string): string[] {
  return text.split('\n').map((line) => line.trim())
}

/** A `#` outside of quotes begins a comment, also in the middle of a line. */
export function beforeComment(line: string): string {
  const mark = [...line.matchAll(/"[^"]*"|'[^']*'|#/g)].find(([found]) => found === '#')
  return line.slice(0, mark?.index).trim()
}

export function unquoted(value: string): string {
  return /^(["'])(.*)\1$/.exec(value)?.[2] ?? value
}
