import { describe, expect, test } from 'vitest'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { answersFor, job, KAFKA_COPIES, manifest } from '../survey/testing/manifests.ts'
import type { TestObject } from '../survey/testing/objects.ts'

type Case = [name: string, objects: TestObject[][], answers: string]

const CLEAR = 'no-risk-found'
const UNKNOWN = 'cant-tell'

const galera = (members: string) =>
  manifest('db', 'mariadb-galera', 3, {
    file: `[galera]\nwsrep_cluster_address=gcomm://${members}`,
  })

describe('names of zones', () => {
  const WRONG = 'wrong-zone-name'
  const systems: Record<string, (zone: string) => object> = {
    elasticsearch: (zone) => ({
      env: { 'cluster.routing.allocation.awareness.attributes': 'zone', 'node.attr.zone': zone },
    }),
    cockroach: (zone) => ({ container: { args: ['--join=db', `--locality=zone=${zone}`] } }),
    kafka: (zone) => ({
      env: { ...KAFKA_COPIES, KAFKA_PROCESS_ROLES: 'broker,controller', KAFKA_BROKER_RACK: zone },
    }),
    cassandra: (zone) => ({
      env: {
        CASSANDRA_SEEDS: 'db',
        CASSANDRA_ENDPOINT_SNITCH: 'GossipingPropertyFileSnitch',
        CASSANDRA_RACK: zone,
      },
    }),
  }

  test.for(Object.entries(systems))('%s', ([image, settings]) => {
    const wrong = image === 'cassandra' ? 'copies-in-one-zone' : WRONG
    const one = (zone: string, count = 6) =>
      answersFor([manifest('db', image, count, settings(zone))])
    const three = (nameOf: (zone: string) => string) =>
      answersFor(
        ['a', 'b', 'c'].map((zone) =>
          manifest(`db-${zone}`, image, 2, {
            ...settings(nameOf(zone)),
            serviceName: 'db',
            spec: { nodeSelector: { [ZONE_LABEL]: zone } },
          }),
        ),
      )
    expect(one('zone-a')).toEqual([wrong])
    expect(one('zone-a', 3)).toEqual([CLEAR])
    expect(one(`$(metadata.labels['${ZONE_LABEL}'])`)).toEqual([CLEAR])
    expect(one('$(spec.nodeName)')).toEqual([UNKNOWN])
    expect(three((zone) => `zone-${zone}`)).toEqual([CLEAR])
    expect(three(() => 'zone-a')).toEqual([wrong])
  })

  const aware = 'cluster.routing.allocation.awareness.attributes: zone\nnode.attr.zone: ${ZONE}'
  test.for<Case>([
    [
      'a constant in a variable',
      [manifest('db', 'elasticsearch', 6, { file: aware, env: { ZONE: 'a' } })],
      WRONG,
    ],
    [
      'forced awareness with one pod in each zone',
      [
        manifest('db', 'elasticsearch', 3, {
          file: `${aware}\ncluster.routing.allocation.awareness.force.zone.values: a,b,c`,
          env: { ZONE: 'a' },
        }),
      ],
      WRONG,
    ],
    [
      'a rack in a file',
      [
        manifest('db', 'cassandra', 6, {
          env: { CASSANDRA_SEEDS: 'db' },
          file: 'rack=a',
          fileName: 'cassandra-rackdc.properties',
        }),
      ],
      'copies-in-one-zone',
    ],
    [
      'a placeholder',
      [
        manifest('db', 'kafka', 6, {
          file: 'process.roles=broker,controller\nbroker.rack=RACK',
          env: KAFKA_COPIES,
          container: { command: ['sh', '-c', 'sed -i s/RACK/$(cat /r)/ f'] },
        }),
      ],
      UNKNOWN,
    ],
  ])('%s', ([, objects, answers]) => {
    expect(answersFor(objects).join(', ')).toBe(answers)
  })
})

describe('one cluster in several StatefulSets', () => {
  const hosts = ['blue-0.blue', 'blue-1.blue', 'blue-2.blue', 'green-0.green', 'green-1.green']
  const pair = (image: string, options: object) =>
    Object.entries({ blue: 3, green: 2 }).map(([name, count]) =>
      manifest(name, image, count, { labels: { ring: 'x' }, spread: { ring: 'x' }, ...options }),
    )
  const zoo = { file: hosts.map((host, id) => `server.${id}=${host}:2888:3888`).join('\n') }
  const mongo = { container: { args: ['--replSet=rs0'] } }
  const initiate = job(
    `rs.initiate({ members: [${hosts.map((host) => `{ host: '${host}' }`).join()}] })`,
  )

  test.for<Case>([
    ['ZooKeeper', pair('zookeeper', zoo), CLEAR],
    [
      'each with its own constraint',
      [manifest('blue', 'zookeeper', 3, zoo), manifest('green', 'zookeeper', 2, zoo)],
      CLEAR,
    ],
    [
      'etcd',
      pair('etcd', {
        env: { ETCD_INITIAL_CLUSTER: hosts.map((host) => `n=http://${host}:2380`).join() },
      }),
      CLEAR,
    ],
    [
      'KRaft',
      pair('kafka', {
        env: {
          ...KAFKA_COPIES,
          KAFKA_PROCESS_ROLES: 'broker,controller',
          KAFKA_CONTROLLER_QUORUM_VOTERS: hosts.map((host, id) => `${id}@${host}:9093`).join(),
        },
      }),
      UNKNOWN,
    ],
    [
      'Galera',
      pair('mariadb', {
        file: `[galera]\nwsrep_on=ON\nwsrep_provider=galera.so\nwsrep_cluster_address=gcomm://${hosts.join()}`,
      }),
      CLEAR,
    ],
    ['MongoDB, which only a script joins', [...pair('mongo:8', mongo), initiate], UNKNOWN],
    ['two replica sets', pair('mongo:8', mongo), 'no-zone-spread, majority-in-one-zone'],
    ['members with IP addresses', [galera('db-0,db-1,db-2,10.0.0.4,10.0.0.5:4567')], UNKNOWN],
    ['an IP address for each pod', [galera('10.0.0.4,10.0.0.5,10.0.0.6')], UNKNOWN],
    ['addresses of the pod itself', [galera('db-0.db,db-1.db,db-2.db,127.0.0.1,0.0.0.0')], CLEAR],
    ['a missing StatefulSet', [manifest('blue', 'zookeeper', 3, zoo)], UNKNOWN],
    ['more pods than the list has', [manifest('blue', 'zookeeper', 7, zoo)], UNKNOWN],
    [
      'a short list of seeds',
      [manifest('db', 'cockroach', 3, { container: { args: ['--join=db-0.db,db-1.db'] } })],
      CLEAR,
    ],
  ])('%s', ([, objects, answers]) => {
    expect(answersFor(objects).join(', ')).toBe(answers)
  })
})

describe('a server that founds a cluster at each start', () => {
  const FOUNDS = 'founds-second-cluster'
  const galera = (script: string) => [
    manifest('db', 'mariadb-galera', 3, { container: { command: ['bash', '-c', script] } }),
  ]
  const first = (command: string) =>
    galera(`if [ "$HOSTNAME" = db-0 ]; then ${command}; fi\nexec mariadbd`)
  const recovery = (value: string, before = '') => [
    manifest('db', 'mariadb-galera', 3, {
      env: { RECOVER: value },
      container: {
        command: [
          'bash',
          '-c',
          `${before}
          if [ ! -d /data/mysql ] && [ "$HOSTNAME" = db-0 ]; then
            NEW=--wsrep-new-cluster
          elif [ "$RECOVER" = "true" ]; then
            if [ -f /data/grastate.dat ]; then
              sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' /data/grastate.dat
            fi
            NEW=--wsrep-new-cluster
          fi
          exec mariadbd $NEW`,
        ],
      },
    }),
  ]
  const group = (value: string) => [
    manifest('db', 'mysql', 3, {
      file: `[mysqld]\nloose-group_replication_group_seeds=db\ngtid_mode=ON\nloose-group_replication_local_address=$HOSTNAME:33061\nloose-group_replication_bootstrap_group=${value}`,
    }),
  ]
  const etcd = (value: string) => [
    manifest('db', 'etcd', 3, {
      env: { ETCD_INITIAL_CLUSTER: 'x', ETCD_FORCE_NEW_CLUSTER: value },
    }),
  ]

  test.for<Case>([
    ['forced', first('export MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP=yes'), FOUNDS],
    ['not forced', first('export MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP=no'), CLEAR],
    ['the flag', first('exec mariadbd --wsrep-new-cluster'), FOUNDS],
    ['the empty address', first('exec mariadbd --wsrep-cluster-address=gcomm://'), FOUNDS],
    ['only without data', first('[ -d /data/mysql ] || exec mariadbd --wsrep-new-cluster'), CLEAR],
    ['only without peers', first('getent hosts db || exec mariadbd --wsrep-new-cluster'), CLEAR],
    ['a recovery that is switched on', recovery('true'), FOUNDS],
    ['a recovery that is switched off', recovery('false'), CLEAR],
    ['a recovery that the script switches on', recovery('false', 'RECOVER=true'), FOUNDS],
    ['a switch with an unknown value', recovery('$(OTHER)'), FOUNDS],
    ['Group Replication', group('ON'), FOUNDS],
    ['Group Replication, mended', group('OFF'), CLEAR],
    ['etcd', etcd('true'), FOUNDS],
    ['etcd, mended', etcd('false'), CLEAR],
  ])('%s', ([, objects, answers]) => {
    expect(answersFor(objects).join(', ')).toBe(answers)
  })
})

describe("MongoDB's default write concern", () => {
  const members = (name: string, count: number) =>
    manifest(name, 'mongo:8', count, {
      container: { args: ['--replSet=rs0'] },
      labels: { set: 'x' },
      spread: { set: 'x' },
    })
  const setDefault = (w: string, more = '') =>
    job(`db.adminCommand({ setDefaultRWConcern: 1, defaultWriteConcern: { w: ${w} } }); ${more}`)
  const withArbiter = [members('db', 2), members('db-arbiter', 1)]

  test.for<Case>([
    [
      'majority with an arbiter',
      [...withArbiter, setDefault("'majority'", 'rs.addArb(a)')],
      'commits-need-zone',
    ],
    ['1 with an arbiter', [...withArbiter, setDefault('1', 'rs.addArb(a)')], 'async-commits'],
    ['majority without an arbiter', [members('db', 3), setDefault("'majority'")], CLEAR],
    ['all members', [members('db', 3), setDefault('3')], 'commits-need-zone'],
  ])('%s', ([, objects, answers]) => {
    expect(answersFor(objects).join(', ')).toBe(answers)
  })
})
