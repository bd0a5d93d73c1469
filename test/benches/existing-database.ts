import type { ExistingDatabase } from '../../lib/base/model/existing-database.ts'

/** A database with one server, as a run would find it. */
export const ORDERS: ExistingDatabase = {
  name: 'shop/orders',
  database: 'postgresql',
  pods: { namespace: 'shop', selector: 'app=orders' },
  companions: [{ role: 'proxy', kind: 'Deployment', name: 'pool', selector: 'app=pool' }],
  services: [],
  workload: {
    namespace: 'shop',
    sets: [
      { statefulSet: 'orders', firstOrdinal: 0, replicas: 1, claims: [], governingService: '' },
    ],
    replicas: 1,
    container: 'db',
    services: [],
    port: 5432,
    owner: 'StatefulSet',
    selector: { app: 'orders' },
  },
  access: {},
}
