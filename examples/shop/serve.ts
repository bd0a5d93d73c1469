import { createServer, type IncomingMessage } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { Pool, type PoolConfig } from 'pg'

/** A pool of a fixed size, which is filled at the start and stays full. */
const POOL_SIZE = 4

/** The shop: it keeps carts in PostgreSQL. `limits` is the only difference between its two forms. */
export async function serve(limits: PoolConfig): Promise<void> {
  const { DATABASE_URL: connectionString, SHOP_TOKEN: token } = process.env
  const pool = new Pool({ connectionString, min: POOL_SIZE, max: POOL_SIZE, ...limits })
  pool.on('error', (error) => console.error(`An idle connection ended: ${error.message}`))
  await prepare(pool)
  createServer((request, response) => {
    if (request.url === '/ready') response.end()
    else if (request.headers['x-token'] === token) {
      answer(pool, request)
        .then((body) => response.writeHead(body ? 200 : 404).end(JSON.stringify(body)))
        .catch(() => response.writeHead(503).end())
    } else response.writeHead(401).end()
  }).listen(8080)
}

/** `/carts/CUSTOMER/CART/ITEM`; undefined for any other request. */
async function answer(
  pool: Pool,
  { method, url = '' }: IncomingMessage,
): Promise<object | undefined> {
  const [, root, ...names] = url.split('/')
  switch (`${method} ${root} ${names.length}`) {
    case 'PUT carts 3':
      await pool.query('INSERT INTO items VALUES ($1, $2, $3) ON CONFLICT DO NOTHING', names)
      return {}
    case 'GET carts 2': {
      const query = 'SELECT item FROM items WHERE customer = $1 AND cart = $2'
      return (await pool.query<{ item: string }>(query, names)).rows.map(({ item }) => item)
    }
    case 'DELETE carts 1':
      await pool.query('DELETE FROM items WHERE customer = $1', names)
      return {}
    default:
      return undefined
  }
}

/** Waits for the database, makes the table and fills the pool. */
async function prepare(pool: Pool): Promise<void> {
  for (;;) {
    try {
      await pool.query(
        'CREATE TABLE IF NOT EXISTS items (customer text, cart text, item text, PRIMARY KEY (customer, cart, item))',
      )
      await Promise.all(Array.from({ length: POOL_SIZE }, () => pool.query('SELECT 1')))
      return
    } catch (error) {
      console.error(`Waiting for the database: ${String(error)}`)
      await delay(2000)
    }
  }
}
