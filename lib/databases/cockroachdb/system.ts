import { shown } from '../../base/model/fact.ts'
import type { System } from '../../discovery/topology/system.ts'
import { COCKROACHDB_PITFALLS } from './pitfalls.ts'
import { COCKROACH } from './settings.ts'

export const cockroachdbSystem: System = {
  name: 'cockroachdb',
  title: 'CockroachDB',
  pitfalls: COCKROACHDB_PITFALLS,
  products: [{ title: 'CockroachDB', image: /^cockroach(db)?$/, looksLike: 'PostgreSQL' }],
  operators: [
    {
      repository: 'cockroachdb/cockroach-operator',
      kinds: { 'CrdbCluster.crdb.cockroachlabs.com': 'cockroach' },
    },
  ],
  ports: [26_257],
  modes: [
    {
      decides: 'copies',
      assumes: 'ranges with 3 replicas',
      runsAlone: (config) => config.mentions(/start-single-node/) !== undefined,
      read({ config }) {
        const localities = config.settings(COCKROACH).values('locality')
        return {
          sharding: {
            isZoneAware: shown(localities.filter(({ value }) => /(zone|az)=/.test(value))),
          },
        }
      },
    },
  ],
}
