import { defineLoad } from 'zonefall'

/** Updates `shop.accounts (id, cents, version)`. The version shows whether an update is lost. */
export default defineLoad({
  write: ({ query, transaction, random }) =>
    transaction(async () => {
      const id = random.int(1, 100)
      await query(
        'UPDATE shop.accounts SET cents = cents - 995, version = version + 1 WHERE id = ?',
        [id],
      )
      const [row] = await query('SELECT version FROM shop.accounts WHERE id = ?', [id])
      return { id, version: Number(row.version) }
    }),
  async find({ query }, updates) {
    const ids = updates.map(({ id }) => id)
    const rows = await query('SELECT id, version FROM shop.accounts WHERE id IN (?)', [ids])
    return updates.filter(({ id, version }) =>
      rows.some((row) => row.id === id && Number(row.version) >= version),
    )
  },
})
