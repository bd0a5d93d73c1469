import { createHash } from 'node:crypto'
import { inTurns, KEY_TABLE, keySchema, writeKey } from './driver/key-table.ts'
import { LOAD_KEYSPACE } from './driver/load-schema.ts'
import { makeTables } from './driver/make-tables.ts'
import { readSchemaFacts } from './read-schema-facts.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import type { Deployment } from '../../runner/scenario/deployment/deployment.ts'
import { nextMicros } from './next-micros.ts'
import type { KeyReplicas } from './quorum-forecast.ts'
import { served } from './refusal.ts'
import { keyReplicas, replicasByNodetool } from './replicas.ts'
import { anySession } from './sessions.ts'

/** Many rows that were acknowledged at QUORUM, each in its own partition. */
export class KeySet {
  readonly context: ScenarioContext
  readonly deployment: Deployment
  /** The last acknowledged value of each key. */
  readonly acknowledged: Map<string, string>
  /** The places of each key's copies at the time when it was written. */
  readonly replicas: readonly KeyReplicas[]

  /**
   * Makes the table, and writes the keys through any ready node. The keys come from the run's seed.
   */
  static async write(context: ScenarioContext, count: number): Promise<KeySet> {
    const deployment = await context.deployment()
    const { run, control } = context
    const seed = `${run.seed}/${control.info.id}`
    const keys = Array.from({ length: count }, (_, i) =>
      createHash('sha256').update(`${seed}/key/${i}`).digest('hex').slice(0, 12),
    )
    const values = new Map(keys.map((key) => [key, `${key}/0`]))
    return run.timeline.span('step', { text: `write ${count} keys at QUORUM` }, async () => {
      const session = await anySession(context)
      const { replication, tableOptions } = await readSchemaFacts(context, session)
      await makeTables(session, `table ${KEY_TABLE}`, keySchema(replication, tableOptions))
      const options = { consistency: 'QUORUM', timestampMicros: nextMicros() } as const
      await served(control, 'is acknowledged', () =>
        inTurns([...values], ([key, value]) => writeKey(session, { key, value }, options)),
      )
      const replicas = await keyReplicas(context, LOAD_KEYSPACE, keys)
      return new KeySet(context, deployment, values, replicas)
    })
  }

  private constructor(
    context: ScenarioContext,
    deployment: Deployment,
    acknowledged: Map<string, string>,
    replicas: readonly KeyReplicas[],
  ) {
    this.context = context
    this.deployment = deployment
    this.acknowledged = acknowledged
    this.replicas = replicas
  }

  get keys(): readonly string[] {
    return [...this.acknowledged.keys()]
  }

  /**
   * The pods of a key by `nodetool getendpoints`. It takes a second, so use it only for some keys.
   */
  async podsByNodetool(key: string): Promise<readonly string[]> {
    const { context, deployment } = this
    const placements = await deployment.placements()
    const asked = placements.find(({ ready }) => ready)?.pod ?? deployment.podName(0)
    const row = { keyspace: LOAD_KEYSPACE, table: KEY_TABLE, key }
    const replicas = await replicasByNodetool(context, asked, row)
    return replicas.map(({ pod, address }) => pod ?? `${address}, no pod`)
  }
}
