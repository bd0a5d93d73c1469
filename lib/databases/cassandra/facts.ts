import {
  type ChangingCall,
  type DatabaseFacts,
  madeAndDeleted,
  type ScenarioScope,
} from '../../base/model/database-facts.ts'

/** The number of nodes that keep each row. */
export const REPLICATION_FACTOR = 3

const MIGRATED = 'cassandra-migrated'

/** The setting in `cassandra.yaml` by which clients must log in, unless it is in a comment. */
const ASKS_FOR_LOGIN =
  /^[^#\n]*\bauthenticator:\s*(?:class_name:\s*)?["']?[\w.]*PasswordAuthenticator/m

export const cassandraFacts = {
  name: 'cassandra',
  driver: new URL('./driver/operation-client.ts', import.meta.url),
  hooks: new URL('./hooks.ts', import.meta.url),
  title: 'Cassandra',
  port: 9042,
  clientSettings: ['consistency', 'replication', 'statements', 'load'],
  // A compaction writes the rows anew, and the commit log may take a quarter of the volume.
  roomFor: (bytes) => 2.75 * bytes + 2 ** 27,
  tellsCatchUp: true,
  fewestReplicas: {
    count: REPLICATION_FACTOR,
    why: `each row is to be on ${REPLICATION_FACTOR} nodes`,
  },
  setups: ['cassandra', 'cassandra-zone-aware', MIGRATED],
  // The variables of Bitnami's image. The official one has none, and takes the login from a table.
  login: ({ all }, configuration) => {
    const { CASSANDRA_PASSWORD: password, CASSANDRA_USER: username = { text: 'cassandra' } } = all
    if (password) return { username, password }
    const isAsked = configuration.some((text) => ASKS_FOR_LOGIN.test(text))
    return isAsked ? { username, password: 'unknown' } : undefined
  },
  // Those of Docker's image and K8ssandra's, of Bitnami's, and of the Kubernetes tutorial's.
  dataDirectories: () => [
    '/var/lib/cassandra/data',
    '/bitnami/cassandra/data',
    '/cassandra_data/data',
  ],
  calls: (setup, scope) => (setup === MIGRATED ? migrationCalls(scope) : []),
} as const satisfies DatabaseFacts

/** A pod that loads rows, and its volume. */
const LOADER = 'zonefall-loader-*'
const ANY_VOLUME = 'vol-*'
const ANY_INSTANCE = 'i-*'

/**
 * The calls for the legacy machines, the copies of their volumes, and the objects by which the
 * StatefulSet finds them.
 */
function migrationCalls(scope: ScenarioScope): ChangingCall[] {
  const loader = `${scope.namespace}/${LOADER}`
  return [
    ['ec2', 'RunInstances', [ANY_INSTANCE]],
    ['ec2', 'TerminateInstances', [ANY_INSTANCE]],
    ...copyCalls(scope),
    // The volume that carries rows from a legacy machine to a node.
    ['ec2', 'AttachVolume', [ANY_VOLUME, ANY_INSTANCE]],
    ['ec2', 'DetachVolume', [ANY_VOLUME, ANY_INSTANCE]],
    ...madeAndDeleted('persistentvolumes', LOADER),
    ...madeAndDeleted('persistentvolumeclaims', loader),
    ...madeAndDeleted('pods', loader),
    ['kubernetes', 'create pods/exec', [loader]],
  ]
}

/** The calls for copies of volumes, and for the objects that lead the pods to them. */
function copyCalls({ namespace, pods }: ScenarioScope): ChangingCall[] {
  return [
    ['ec2', 'CreateSnapshots', ['snap-*']],
    ['ec2', 'CreateVolume', [ANY_VOLUME]],
    ['ec2', 'DeleteSnapshot', ['snap-*']],
    ['ec2', 'DeleteVolume', [ANY_VOLUME]],
    ...madeAndDeleted('persistentvolumes', ...pods.map((pod) => `migration-*-${pod}`)),
    ...madeAndDeleted('persistentvolumeclaims', ...pods.map((pod) => `${namespace}/*-${pod}`)),
  ]
}
