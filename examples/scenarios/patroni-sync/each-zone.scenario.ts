import { eachZone } from 'zonefall'

const PSQL =
  'PGPASSWORD=$PATRONI_SUPERUSER_PASSWORD psql -h 127.0.0.1 -U postgres -v ON_ERROR_STOP=1'

/** The test of each zone, on a database that has your schema and data. */
eachZone({
  setUp: async ({ database }) => {
    const primary = await database.primary()
    await primary.exec(['sh', '-c', PSQL], { stdin: new URL('dump.sql', import.meta.url) })
    await database.query('ANALYZE orders')
  },
})
