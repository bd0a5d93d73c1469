import { defineLoad } from 'zonefall'

export default defineLoad({
  async write({ query, random }) {
    const ref = random.uuid()
    await query('INSERT INTO orders (ref, rounds) VALUES ($1, spin(4))', [ref])
    return ref
  },
  find: ({ query }, refs) => query('SELECT ref FROM orders WHERE ref = ANY($1)', [refs]),
})
