import { execFile } from 'node:child_process'
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { readRing } from '../../../databases/cassandra/driver/nodetool.ts'
import { PodSession } from '../../../databases/cassandra/driver/pod-session.ts'
import { INSTALL_ROOT } from '../../../base/std/installation.ts'
import { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { parseManifests } from '../../../cluster/manifests/manifests.ts'
import { isPodReady } from '../../../cluster/kube/pod-state.ts'
import { poll } from '../../../base/std/poll.ts'
import { labTarget } from '../../../cluster/targets/lab.ts'
import type { StartedTarget } from '../../../cluster/targets/target.ts'

/**
 * A ring that people use on the cluster of a run, and manifests that lead the run's database to it.
 */
const LAB = 'strangers'
const PEOPLE = 'people'
const ROWS = 300
const NODE = { namespace: PEOPLE, name: 'cassandra-0', container: 'cassandra' }
const MANIFESTS = join(INSTALL_ROOT, 'manifests/cassandra')

let lab: StartedTarget
let cluster: Cluster
let session: PodSession
let dir = ''

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'zonefall-strangers-'))
  const target = labTarget({ namespace: 'default', keep: false, name: LAB, timers: 'short' })
  lab = await target.start({ onStep: () => undefined, signal: new AbortController().signal })
  cluster = await Cluster.connect(lab.description)
  await cluster.core.createNamespace({ body: { metadata: { name: PEOPLE } } })
  for (const file of ['10-storageclass.yaml', '20-service.yaml', '30-statefulset.yaml']) {
    const text = (await readFile(join(MANIFESTS, file), 'utf8'))
      .replace('replicas: 3', 'replicas: 1')
      .replaceAll('.default.svc', `.${PEOPLE}.svc`)
    for (const { object } of parseManifests(text, file)) {
      if (object.kind !== 'StorageClass') object.metadata.namespace = PEOPLE
      await cluster.objects.create(object)
    }
  }
  const pod = await poll({ what: 'the ring of the people', budget: 'podReady' }, async () => {
    const { items } = await cluster.core.listNamespacedPod({ namespace: PEOPLE })
    const ready = items.find((item) => isPodReady(item))
    return ready ? { done: true, value: ready } : { done: false, seen: items[0]?.status?.phase }
  })
  const uid = pod.metadata?.uid ?? ''
  session = await PodSession.open(cluster, { ...NODE, pod: NODE.name, uid, port: 9042 }, {})
  await cql(
    `CREATE KEYSPACE orders WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}`,
  )
  await cql('CREATE TABLE orders.rows (id int PRIMARY KEY)')
  for (let id = 0; id < ROWS; id += 1) {
    await cql(`INSERT INTO orders.rows (id) VALUES (${id})`)
  }
})
afterAll(async () => {
  await session?.[Symbol.asyncDispose]()
  await lab.stop()
  await rm(dir, { recursive: true })
})

const cql = (statement: string) => session.execute(statement, [], { consistency: 'ONE' })

/** How many of the people's rows can be read, each by its key. */
async function readableRows(): Promise<number> {
  let found = 0
  for (let id = 0; id < ROWS; id += 1) {
    const { rows } = await cql(`SELECT id FROM orders.rows WHERE id = ${id}`)
    found += rows.length
  }
  return found
}

test('a run that is led to a database of other people’s ends, and leaves it as it was', async () => {
  const before = await readRing(cluster, NODE)
  const address = before[0]?.address ?? ''
  // An address doesn't say who owns it.
  const manifests = join(dir, 'cassandra')
  await cp(MANIFESTS, manifests, { recursive: true })
  const file = join(manifests, '30-statefulset.yaml')
  const text = await readFile(file, 'utf8')
  const misled = text.replace(/(name: CASSANDRA_SEEDS\s+value: ).*/, `$1"${address}"`)
  expect(misled).not.toBe(text)
  // Cassandra's default. The lab's image skips this wait, and so joins sooner than a real one can.
  const settles = '{ name: JVM_OPTS, value: -Dcassandra.skip_wait_for_gossip_to_settle=-1 }'
  await writeFile(file, misled.replace(/^( +)env:$/m, `$&\n$1  - ${settles}`))

  const chosen = ['cassandra/failover/placement', 'cassandra/failover/replicas']
  const command = ['run', ...chosen, `--manifests=cassandra=${manifests}`, `--out=${dir}`]
  const run = promisify(execFile)(
    process.execPath,
    [join(INSTALL_ROOT, 'lib/cli/main.ts'), ...command],
    { env: { ...process.env, ZONEFALL_LAB: LAB } },
  )
  await expect(run).rejects.toMatchObject({ code: 2 })

  const report: unknown = JSON.parse(await readFile(join(dir, 'latest/report.json'), 'utf8'))
  const met = expect.stringContaining(
    `a database that isn’t this run’s: pod ${PEOPLE}/${NODE.name} (${address})`,
  )
  // The second scenario isn't started any more.
  const unknown = { outcome: 'unknown', reason: met }
  expect(report).toMatchObject({ results: [unknown, unknown], leaks: [], undoErrors: [] })
  expect(await readRing(cluster, NODE)).toEqual(before)
  expect(await readableRows()).toBe(ROWS)
})
