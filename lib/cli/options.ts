import { InvalidArgumentError, Option } from 'commander'
import { join } from 'node:path'
import type { Shard } from '../runner/project/shard.ts'
import { projectRoot } from '../runner/config/root.ts'
import { nearest } from '../base/std/nearest.ts'
import { UNNAMED, LONGEST_HOLD_MS } from '../base/model/choices.ts'
import { parseSize, SIZE_EXPECTED } from '../base/model/fill.ts'
import { isRate, RATE_EXPECTED } from '../base/model/rate-limits.ts'
import { durationMs } from '../base/std/duration.ts'

/** The default folder for runs' folders. */
export const defaultOut = (): string => join(projectRoot(), 'reports')

/** Parses an option that must be one of a few words; names the most similar word if it isn't. */
export function oneOf<T extends string>(choices: readonly T[]): (value: string) => T {
  return (value) => {
    const found = choices.find((choice) => choice === value)
    if (found !== undefined) return found
    const guess = nearest(value, choices)
    throw new InvalidArgumentError(
      `It must be one of ${choices.join(', ')}.${guess === undefined ? '' : ` Did you mean ${guess}?`}`,
    )
  }
}

/** Gathers an option that may be given several times, or once with commas. */
export function list(value: string, before: readonly string[] = []): string[] {
  return [...before, ...value.split(',').map((item) => item.trim())].filter((item) => item !== '')
}

/** Collects options of the form `PATH` or `NAME=PATH`, for `gatherManifests`. */
export function namedPath(
  value: string,
  before: Readonly<Record<string, readonly string[]>> = {},
): Record<string, readonly string[]> {
  const [, name = UNNAMED, path = value] = /^([a-z][a-z0-9-]*)=(.*)$/.exec(value) ?? []
  if (path === '') {
    throw new InvalidArgumentError('It must look like ./my-db or cassandra=./my-db.')
  }
  return { ...before, [name]: [...(Object.hasOwn(before, name) ? (before[name] ?? []) : []), path] }
}

/** Parses a regular expression. */
export function pattern(value: string, before?: RegExp): RegExp {
  try {
    const given = new RegExp(value)
    return before ? new RegExp(`${before.source}|${given.source}`) : given
  } catch {
    throw new InvalidArgumentError('It must be a regular expression. Put \\ before a bracket.')
  }
}

/** Parses `90s`, `20m`, `2h` into milliseconds. */
export function duration(value: string): number {
  const ms = durationMs(value)
  if (ms > 0) return ms
  throw new InvalidArgumentError('It must be a time like 90s, 20m or 2h.')
}

/** Parses `--hold` into milliseconds. */
export function holdTime(value: string): number {
  const ms = duration(value)
  if (ms <= LONGEST_HOLD_MS) return ms
  throw new InvalidArgumentError(
    `It must be at most ${LONGEST_HOLD_MS / 60_000}m, because faults have timers that end them if zonefall dies.`,
  )
}

/** Parses `--rate`. */
export function rate(value: string): number {
  if (/^\d+$/.test(value) && isRate(Number(value))) return Number(value)
  throw new InvalidArgumentError(`It ${RATE_EXPECTED}.`)
}

/** Parses `--size` into bytes. */
export function size(value: string): number {
  const bytes = parseSize(value)
  if (bytes === undefined) throw new InvalidArgumentError(`It ${SIZE_EXPECTED}.`)
  return bytes
}

/** Parses an amount of money. */
export function amount(value: string): number {
  if (!/^\d+(\.\d+)?$/.test(value)) throw new InvalidArgumentError('It must be a number like 2.50.')
  return Number(value)
}

/** Parses a number of things: 1, 2, 3, … */
export function count(value: string): number {
  if (!/^[1-9]\d*$/.test(value))
    throw new InvalidArgumentError('It must be a whole number, 1 or more.')
  return Number(value)
}

export function port(value: string): number {
  if (count(value) > 65_535) throw new InvalidArgumentError('It must be at most 65535.')
  return Number(value)
}

/** Parses `1/3`. */
export function shard(value: string): Shard {
  const [, index, of] = /^([1-9]\d*)\/([1-9]\d*)$/.exec(value) ?? []
  if (index === undefined || Number(index) > Number(of)) {
    throw new InvalidArgumentError('It must look like 1/3, 2/3 or 3/3.')
  }
  return { index: Number(index), count: Number(of) }
}

/** Parses a name that Kubernetes takes for a namespace. */
export function namespaceName(value: string): string {
  if (!/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(value)) {
    throw new InvalidArgumentError('It must be lower-case letters, digits and dashes, at most 63.')
  }
  return value
}

export function existingOption(): Option {
  return new Option(
    '--existing <database>',
    'a database that already runs: NAMESPACE/NAME as survey prints it, NAMESPACE/SELECTOR, or a setup of the config file',
  ).conflicts(['manifests', 'tier', 'tags', 'samples', 'fresh'])
}
