import { Client } from 'pg'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { freeAddress, LabImage } from '../../../traffic/driver/testing/lab-image.ts'
import { commitOverrides } from './commit-wait.ts'

const BIN = '/usr/lib/postgresql/17/bin'
/** Without `--pdeathsig`, the change of user would let the server outlive the test. */
const AS_POSTGRES =
  'setpriv --reuid=postgres --regid=postgres --clear-groups --pdeathsig=keep'.split(' ')

let image: LabImage
beforeAll(async () => {
  image = await LabImage.unpack('patroni')
  await image.run('chmod', '755', '/')
})
afterAll(() => image.remove())

test('a plain login sees the roles and databases whose commits wait for no standby', async () => {
  const address = await freeAddress()
  await image.run(...AS_POSTGRES, `${BIN}/initdb`, '--auth=trust', '--no-sync', '/tmp/data')
  const options = ['-D', '/tmp/data', '-k', '/tmp', '-p', String(address.port)]
  await image.serve(address, ...AS_POSTGRES, `${BIN}/postgres`, ...options)
  await image.run(`${BIN}/pg_isready`, '-h', address.host, '-p', String(address.port), '-t', '60')
  const psql = (...statements: string[]): Promise<string> =>
    image.run(
      ...AS_POSTGRES,
      `${BIN}/psql`,
      `--dbname=host=/tmp port=${address.port}`,
      ...statements.map((statement) => `--command=${statement}`),
    )
  await psql(
    ...['app', 'careful', '"Batch job"'].map((role) => `CREATE ROLE ${role} LOGIN`),
    'CREATE ROLE team',
    'CREATE DATABASE shop',
    'ALTER ROLE app SET work_mem = 1024',
    'ALTER ROLE app SET synchronous_commit = local',
    'ALTER ROLE careful SET synchronous_commit = remote_apply',
    'ALTER ROLE team SET synchronous_commit = off',
    `ALTER ROLE "Batch job" IN DATABASE shop SET synchronous_commit = 'OFF'`,
    'ALTER DATABASE shop SET synchronous_commit = false',
    'ALTER ROLE ALL SET synchronous_commit = 0',
  )
  const client = new Client({ ...address, user: 'careful', database: 'postgres' })
  await client.connect()
  await using _ = { [Symbol.asyncDispose]: () => client.end() }
  const primary = { query: async (statement: string) => (await client.query(statement)).rows }

  const found = await commitOverrides(primary)
  expect(found).toEqual([
    { of: 'ROLE "Batch job" IN DATABASE shop', level: 'OFF' },
    { of: 'ROLE app', level: 'local' },
    { of: 'DATABASE shop', level: 'false' },
    { of: 'ROLE ALL', level: '0' },
  ])

  await psql(...found.map(({ of }) => `ALTER ${of} RESET synchronous_commit`))
  expect(await commitOverrides(primary)).toEqual([])
})
