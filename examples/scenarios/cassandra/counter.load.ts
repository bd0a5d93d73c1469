import { defineLoad } from 'zonefall'

/** Counts sales in `shop.sold (sku int PRIMARY KEY, units counter)`. The clients must use QUORUM. */
export default defineLoad({
  async write({ query, random }) {
    const sku = random.int(1, 50)
    await query('UPDATE shop.sold SET units = units + 1 WHERE sku = ?', [sku])
    const [row] = await query('SELECT units FROM shop.sold WHERE sku = ?', [sku])
    return { sku, units: Number(row.units) }
  },
  async find({ query }, sales) {
    const skus = sales.map(({ sku }) => sku)
    const rows = await query('SELECT sku, units FROM shop.sold WHERE sku IN ?', [skus])
    return sales.filter(({ sku, units }) =>
      rows.some((row) => row.sku === sku && Number(row.units) >= units),
    )
  },
})
