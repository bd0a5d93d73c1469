import { z } from 'zod'
import type { DatabaseFacts } from '../../base/model/database-facts.ts'
import { type Details, MECHANISMS, type Options } from './cluster.ts'
import { login } from './login.ts'
import { diagnose, problems, review } from './review.ts'

const count = z.int().min(1).max(100).exactOptional()
const optionsSchema = z.strictObject({
  // With acks=0 no write is acknowledged, so none could be found lost.
  acks: z.literal(['all', 1], "must be 'all' or 1").default('all'),
  replicationFactor: count,
  minInSyncReplicas: count,
  mechanism: z.enum(MECHANISMS).exactOptional(),
})

/** A Kafka cluster with KRaft. */
export const kafkaFacts = {
  name: 'kafka',
  title: 'Kafka',
  port: 9092,
  image: /^((cp-)?kafka|cp-server)$/,
  driver: new URL('./driver/index.ts', import.meta.url),
  hooks: new URL('./hooks.ts', import.meta.url),
  // The usual build reads its WebAssembly from a file.
  alias: { '@platformatic/wasm-utils': '@platformatic/wasm-utils/bundled' },
  sharded: true,
  helpers: { controller: 9093 },
  fewestReplicas: { count: 2, why: 'each partition is to have a leader and a follower' },
  setups: ['kafka'],
  options: (given): Options => optionsSchema.parse(given),
  login,
  problems,
  review,
  diagnose,
} as const satisfies DatabaseFacts<Options, Details>
