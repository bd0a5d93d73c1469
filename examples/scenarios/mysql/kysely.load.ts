import type { Generated, Kysely } from 'kysely'
import { defineLoad } from 'zonefall'
import { kyselyOn } from './kysely-on-query.ts'

interface Invoice {
  ref: string
  account: number
  total: number
  issued: Date
}

interface Tables {
  'billing.accounts': { id: number; balance: number }
  'billing.invoices': Invoice & { id: Generated<number> }
}

/** This stands for your application's own code. It gets its `db` from the caller. */
function issueInvoice(db: Kysely<Tables>, invoice: Invoice): Promise<number> {
  return db
    .transaction()
    .setIsolationLevel('read committed')
    .execute(async (trx) => {
      await trx
        .updateTable('billing.accounts')
        .set((eb) => ({ balance: eb('balance', '-', invoice.total) }))
        .where('id', '=', invoice.account)
        .execute()
      const { insertId } = await trx
        .insertInto('billing.invoices')
        .values(invoice)
        .executeTakeFirstOrThrow()
      return Number(insertId)
    })
}

export default defineLoad({
  async write({ query, random }) {
    const invoice = {
      ref: random.uuid(),
      account: random.int(1, 100),
      total: random.int(100, 99_999) / 100,
      issued: new Date(),
    }
    return { id: await issueInvoice(kyselyOn(query), invoice), ...invoice }
  },
  find({ query }, invoices) {
    const ids = invoices.map(({ id }) => id)
    const db = kyselyOn<Tables>(query)
    return db.selectFrom('billing.invoices').selectAll().where('id', 'in', ids).execute()
  },
})
