import { scenario } from '../../../../fixtures/index.ts'

scenario(
  'forgotten',
  { title: 'older rows outlast a later load', faults: [] },
  async ({ mysql, expect }) => {
    const first = await mysql.underLoad(async () => {}, { workload: 'bank' })
    await expect(first).toHaveKeptTheirMoney()

    const second = await mysql.underLoad(async () => {})
    await second.readAgain()
    await expect(second).toHaveLostNothing()

    const third = await mysql.underLoad(
      async () => {
        for (const [table, { records, dataName }] of [
          ['ledger', first],
          ['sets', second],
        ] as const) {
          const write = records.find(({ value, outcome }) => value && outcome === 'ok')
          await mysql.query(`DELETE FROM ${dataName}.${table} WHERE id = ?`, [write?.value])
        }
      },
      { workload: 'bank' },
    )
    await expect(third).toHaveKeptTheirMoney()
  },
)
