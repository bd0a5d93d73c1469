import { PostgresqlFixture } from '../../fixtures/postgresql/fixture.ts'
import { postgresql } from '../../lib/databases/postgresql/database.ts'
import { postgresqlDriver } from '../../lib/databases/postgresql/driver/postgresql-driver.ts'
import type { Bench, Cases } from './frame.ts'
import { answerSql, contextWith, named, server } from './servers.ts'

/** @param led the index of the pod that the operator has labelled as the primary */
const replicates =
  (roles: readonly ('primary' | 'standby' | 'behind')[], led = 0) =>
  async (bench: Bench) => {
    const servers = roles.map((role, index) => ({
      ...server(index),
      role,
      labels: {
        'cnpg.io/cluster': 'db',
        'cnpg.io/instanceRole': index === led ? 'primary' : 'replica',
      },
    }))
    answerSql(postgresqlDriver, (pod, statement) => {
      const { role } = named(servers, pod)
      if (statement.includes('pg_stat_wal_receiver')) return role === 'standby' ? [{ pid: 7 }] : []
      return [{ standby: role !== 'primary', lsn: '0/3000148' }]
    })
    const context = await contextWith(bench, postgresql, servers)
    await bench.expect(new PostgresqlFixture(context)).toReplicate()
  }

export const cases: Cases = {
  'PostgresqlExpectations.toReplicate': [
    ['true', /2 standbys follow/, replicates(['primary', 'standby', 'standby'])],
    ['false', /db-2 doesn't follow db-0/, replicates(['primary', 'standby', 'behind'])],
    ['false', /2 servers take writes/, replicates(['primary', 'primary', 'standby'])],
    ['false', /leads to db-1, not to db-0/, replicates(['primary', 'standby'], 1)],
    ['empty', /nothing to look at\. 0 standbys/, replicates(['primary'])],
  ],
}
