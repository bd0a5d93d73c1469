import { expect, test } from 'vitest'
import { runProject } from './run-project.ts'

test(
  "reused ids hide no loss, and MySQL's client counts the same",
  { timeout: 900_000 },
  async () => {
    const { promotion } = await runProject(['mysql/reused-ids'])
    const evidence = JSON.stringify(promotion?.evidence)
    const [, orders, tickets] = /mysql lacks (\d+) orders and (\d+) tickets/.exec(evidence) ?? []
    expect(evidence).toMatch(
      new RegExp(
        String.raw`"${orders} of \d+ acknowledged writes were lost\. The first has the receipt \{`,
      ),
    )
    expect(promotion?.reason).toMatch(new RegExp(`^${tickets} of `))
    expect(promotion?.missedReceipts?.lost).toBe(Number(orders) + Number(tickets))
  },
)
