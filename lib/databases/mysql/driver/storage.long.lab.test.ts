import { afterAll, beforeAll, expect, test } from 'vitest'
import { inspectStorage } from '../../../traffic/driver/client/inspect-storage.ts'
import { freeAddress, LabImage } from '../../../traffic/driver/testing/lab-image.ts'
import type { Address } from '../../../base/model/driver.ts'
import driver from './operation-client.ts'

const SERVER = ['--no-defaults', '--user=root', '--datadir=/tmp/data']

let image: LabImage
let address: Address

const sql = (text: string): Promise<string> =>
  image.run('mariadb', '--no-defaults', '--socket=/tmp/socket', '-e', text)

function ask(username: string) {
  const login = { credentials: { username, password: 'secret' } }
  return inspectStorage(driver, { ...address, login, options: {}, timeoutMs: 30_000 })
}

beforeAll(async () => {
  image = await LabImage.unpack('mariadb')
  address = await freeAddress()
  await image.run('mariadb-install-db', ...SERVER, '--skip-test-db')
  const where = ['--socket=/tmp/socket', `--bind-address=${address.host}`, `--port=${address.port}`]
  await image.serve(address, 'mariadbd', ...SERVER, ...where)
  await sql(`CREATE USER few IDENTIFIED BY 'secret', seeing IDENTIFIED BY 'secret';
    GRANT ALL ON \`zonefall\\_%\`.* TO few, seeing; GRANT SLAVE MONITOR ON *.* TO few;
    CREATE ROLE looker; GRANT REFERENCES ON *.* TO looker; GRANT looker TO seeing;
    SET DEFAULT ROLE looker FOR seeing; CREATE DATABASE shop; CREATE TABLE shop.orders (id INT)`)
})
afterAll(() => image.remove())

test('tables of InnoDB lose nothing', async () => {
  expect(await ask('seeing')).toEqual({ directories: ['/tmp/data/'], losses: [] })
})

test('MEMORY and MyISAM tables are found, and a login that sees none does not clear them', async () => {
  await sql(
    'CREATE TABLE shop.a (id INT) ENGINE=MEMORY; CREATE TABLE shop.b (id INT) ENGINE=MyISAM',
  )
  expect((await ask('seeing')).losses).toMatchObject([
    { id: 'memory-tables', text: expect.stringContaining(': shop.a.') },
    { id: 'myisam-tables', text: expect.stringContaining(': shop.b.') },
  ])
  expect((await ask('few')).losses).toMatchObject([{ id: 'unknown-tables' }])
})

test('without the doublewrite buffer a power cut can corrupt tables', async () => {
  await sql('SET GLOBAL innodb_doublewrite = OFF')
  expect((await ask('seeing')).losses.map(({ id }) => id)).toContain('no-crash-safety')
})
