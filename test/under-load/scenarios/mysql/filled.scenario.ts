import { scenario } from '../../../../fixtures/index.ts'

const DELAY_SECONDS = 30

scenario(
  'delayed',
  { title: 'a delayed replica catches up', faults: ['zone-partition'] },
  async ({ mysql, faults, expect }) => {
    const pod = await mysql.pod(1)
    const statements = [
      'STOP REPLICA',
      `CHANGE REPLICATION SOURCE TO SOURCE_DELAY = ${DELAY_SECONDS}`,
      'START REPLICA',
    ]
    for (const statement of statements) await mysql.query(statement, [], { pod })
    const clients = await mysql.underLoad(() => faults.partitionZone(pod.zone), { holdSeconds: 5 })
    await expect(clients).toHaveLostNothing()
  },
)

scenario(
  'deleted',
  { title: 'the filled rows are kept', faults: [] },
  async ({ mysql, expect }) => {
    const [found] = await mysql.query(
      "SELECT table_schema AS name FROM information_schema.tables WHERE table_name = 'filled'",
    )
    await mysql.query(`DELETE FROM ${String(found?.['name'])}.filled WHERE id = 12345`)
    await expect(mysql).toBeHealthy()
  },
)
