import cassandra from 'cassandra-driver'
import type { Client } from 'cassandra-driver'
import type { Filler } from '../../../base/model/fill.ts'

const { all, quorum } = cassandra.types.consistencies
/** A batch of one partition has no limit on its size, but a large one may take longer than a replica waits. */
const ROWS_IN_A_BATCH = 128

/** Each block is a partition. It is written to all replicas, so that no hints are left before a fault. */
export function cassandraFiller(client: Client, keyspace: string, readTimeout: number): Filler {
  const table = `${keyspace}.filled`
  const query = `INSERT INTO ${table} (block, position, bytes) VALUES (?, ?, ?)`
  return {
    async reset() {
      const columns = 'block int, position int, bytes blob, PRIMARY KEY (block, position)'
      for (const statement of [
        `CREATE TABLE IF NOT EXISTS ${table} (${columns})`,
        `TRUNCATE ${keyspace}.sets`,
        `TRUNCATE ${table}`,
      ])
        await client.execute(statement, [], { readTimeout })
    },
    async write(block, rows) {
      const inserts = rows.map((bytes, position) => ({ query, params: [block, position, bytes] }))
      for (let from = 0; from < inserts.length; from += ROWS_IN_A_BATCH) {
        const batch = inserts.slice(from, from + ROWS_IN_A_BATCH)
        await client.batch(batch, { prepare: true, logged: false, consistency: all })
      }
    },
    async read(block) {
      const select = `SELECT position, bytes FROM ${table} WHERE block = ?`
      const result = await client.execute(select, [block], { prepare: true, consistency: quorum })
      const found = new Map<number, Buffer>()
      for await (const { position, bytes } of result) found.set(position, bytes)
      return found
    },
  }
}
