import type { z } from 'zod'
import { listedWords } from '../../base/std/name-list.ts'
import { nearest } from '../../base/std/nearest.ts'
import type { settingsSchema } from './settings.ts'

type RawSettings = z.input<typeof settingsSchema>
type Words = Record<string, unknown>

const list = (text: string): string[] => listedWords(text).map(({ name }) => name)

/** The setting for each variable; `budgets.usd` is `{ budgets: { usd } }`. */
export const VARIABLES: Readonly<
  Record<string, { readonly path: string; readonly parse?: (text: string) => unknown }>
> = {
  ZONEFALL_TARGET: { path: 'target' },
  ZONEFALL_CONTEXT: { path: 'context' },
  ZONEFALL_CLUSTER: { path: 'cluster.name' },
  ZONEFALL_REGION: { path: 'cluster.region' },
  ZONEFALL_ACCOUNT: { path: 'cluster.account' },
  ZONEFALL_NODE_GROUPS: { path: 'nodeGroups', parse: list },
  ZONEFALL_NAMESPACE: { path: 'namespace' },
  ZONEFALL_IMAGE_MIRROR: { path: 'images.mirror' },
  ZONEFALL_IMAGE_PULL_SECRET: { path: 'images.pullSecret' },
  ZONEFALL_FAULTS: { path: 'faults', parse: list },
  ZONEFALL_BUDGET_USD: { path: 'budgets.usd', parse: Number },
  ZONEFALL_TIME_LIMIT: { path: 'budgets.timeLimit' },
  ZONEFALL_MAX_BLAST_RADIUS: { path: 'budgets.maxBlastRadius', parse: Number },
}

/**
 * Replaces settings by those from the environment; nothing is checked yet. Empty variables count as
 * unset.
 */
export function withEnvironment(settings: object, env: NodeJS.ProcessEnv): RawSettings {
  const merged: Words = structuredClone({ ...settings })
  for (const [name, { path, parse }] of Object.entries(VARIABLES)) {
    const text = env[name]
    if (text === undefined || text === '') continue
    const [top = '', below] = path.split('.')
    const value = parse ? parse(text) : text
    merged[top] = below === undefined ? value : { ...asWords(merged[top]), [below]: value }
  }
  return merged
}

const PREFIX = 'ZONEFALL_'

/** One sentence for each variable that looks like a setting but has no effect. */
export function ignoredVariables(env: NodeJS.ProcessEnv): string[] {
  const known = Object.keys(VARIABLES).map((name) => name.slice(PREFIX.length))
  return Object.keys(env)
    .filter((name) => name.startsWith(PREFIX) && !(name in VARIABLES) && env[name] !== '')
    .flatMap((name) => {
      const guess = nearest(name.slice(PREFIX.length), known)
      return guess ? `${name} has no effect. Did you mean ${PREFIX}${guess}?` : []
    })
}

function asWords(value: unknown): object {
  return typeof value === 'object' && value !== null ? value : {}
}
