import { scenario } from '../../../../fixtures/index.ts'

scenario(
  'one-deleted',
  { title: 'no write of a high rate is lost', faults: [] },
  async ({ mysql, expect }) => {
    const clients = await mysql.underLoad(async (running) => {
      // The ids of the background load begin with another name than the logged ones.
      const [logged] = running.recordsSoFar()
      const table = `${running.dataName}.sets`
      const others = `${logged?.process.split('-')[0]}-%`
      await mysql.query(`DELETE FROM ${table} WHERE id NOT LIKE ? ORDER BY name, id LIMIT 1`, [
        others,
      ])
    })
    await expect(clients).toHaveLostNothing()
  },
)
