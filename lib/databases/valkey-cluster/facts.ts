import { z } from 'zod'
import type { DatabaseFacts } from '../../base/model/database-facts.ts'
import { login } from '../valkey/login.ts'
import { DATA_DIRECTORIES } from '../valkey/losses.ts'
import { problems } from './problems.ts'
import { review } from './review.ts'
import type { Details, Options } from './shards.ts'

const optionsSchema = z.strictObject({ wait: z.int().min(0).default(0) })

/** Valkey or Redis in cluster mode: several shards, each with a primary. */
export const valkeyClusterFacts = {
  name: 'valkey-cluster',
  title: 'Valkey Cluster',
  port: 6379,
  image: /^(redis|valkey)-cluster$/,
  driver: new URL('./driver/index.ts', import.meta.url),
  hooks: new URL('./hooks.ts', import.meta.url),
  sharded: true,
  clientSettings: ['writesTo'],
  fewestReplicas: { count: 2, why: 'each key is to be on a primary and a replica' },
  setups: ['valkey-cluster'],
  options: (given): Options => optionsSchema.parse(given),
  login,
  problems,
  review,
  dataDirectories: () => DATA_DIRECTORIES,
} as const satisfies DatabaseFacts<Options, Details>
