import { defineLoad } from '../../../../lib/base/model/load.ts'

/** A lock stands for the servers' work, so that the capacity is the same on any machine: 24 writes a second for each server. */
const WORK = `SELECT GET_LOCK('work', 30), SLEEP(0.042 / servers), RELEASE_LOCK('work') FROM
  (SELECT COUNT(*) AS servers FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'ONLINE') AS online`

export default defineLoad({
  async write({ query, random }) {
    const ref = random.uuid()
    await query(WORK)
    await query('INSERT INTO shop.orders (ref) VALUES (?)', [ref])
    return { ref }
  },
  find: ({ query }, orders) =>
    query('SELECT ref FROM shop.orders WHERE ref IN (?)', [orders.map(({ ref }) => ref)]),
})
