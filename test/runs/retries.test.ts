import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { BUDGETS } from '../../lib/base/std/budgets.ts'
import { detachVolume } from '../../lib/cluster/aws/attachments.ts'
import { replaceAcl } from '../../lib/cluster/aws/network-acls.ts'
import { execInPod, probeInPod } from '../../lib/cluster/kube/streams/exec.ts'
import { PodPortForward } from '../../lib/cluster/kube/streams/port-forward.ts'
import { ObjectWatch } from '../../lib/cluster/kube/watch/watch.ts'
import { PodSession } from '../../lib/databases/cassandra/driver/pod-session.ts'
import { type Servers, startServers } from '../benches/troubled-servers.ts'
import { type Trouble, TROUBLES } from '../nights/relay.ts'

const USUAL = { ...BUDGETS }
beforeAll(async () => {
  // The first calls load the clients' libraries, which blocks the servers in this process too.
  for (const call of Object.values(CALLS)) {
    await using servers = await startServers()
    await call(servers, () => {})
  }
  Object.assign(BUDGETS, { apiCall: 3000, streamSilent: 3000, firstRetry: 100 })
}, 120_000)
afterAll(() => void Object.assign(BUDGETS, USUAL))

const POD = { namespace: 'db', pod: 'db-0', uid: 'u', container: 'db', command: ['true'] }
const NAMED = { namespace: 'db', name: 'db-0' }
const preconditions = { uid: 'u' }

/** Each calls `trouble` when it is ready for it, and returns whether it got the right answer. */
const CALLS: Record<string, (servers: Servers, trouble: () => void) => Promise<unknown>> = {
  'a read': async ({ cluster }, trouble) => {
    trouble()
    return (await cluster.core.readNamespacedPod(NAMED)).metadata?.name === 'db-0'
  },
  'a creation': async ({ cluster, made }, trouble) => {
    trouble()
    await cluster.core.createNamespacedPod({ ...NAMED, body: { metadata: { name: 'db-0' } } })
    return made.length === 1
  },
  "a pod's deletion": async ({ cluster, made }, trouble) => {
    trouble()
    await cluster.core.deleteNamespacedPod({ ...NAMED, body: { preconditions } })
    return made.length === 1
  },
  'an eviction': async ({ cluster, made }, trouble) => {
    trouble()
    await cluster.core.createNamespacedPodEviction({
      ...NAMED,
      body: { deleteOptions: { preconditions } },
    })
    return made.length === 1
  },
  'a watch': async ({ cluster, made }, trouble) => {
    const seen = Promise.withResolvers<{ kind: string }>()
    await using _watch = await ObjectWatch.start(cluster, {
      path: '/api/v1/pods',
      parse: (object) => JSON.parse(JSON.stringify(object)),
      onSighting: seen.resolve,
      onProblem() {},
    })
    trouble()
    await delay(200)
    made.push('a change')
    return (await seen.promise).kind === 'seen'
  },
  'a probe in a pod': async ({ cluster }, trouble) => {
    trouble()
    return (await probeInPod(cluster, POD)).stdout === 'done'
  },
  'a probe that is running': async (servers, trouble) => {
    servers.whileRunning = trouble
    return (await probeInPod(servers.cluster, POD)).stdout === 'done'
  },
  "a scenario's own command": async ({ cluster, made }, trouble) => {
    trouble()
    return (await execInPod(cluster, POD)).stdout === 'done' && made.length === 1
  },
  'a port forward': async ({ cluster, port }, trouble) => {
    await using forward = await PodPortForward.open(cluster, { ...POD, port })
    trouble()
    return (await fetch(`http://127.0.0.1:${forward.localPort}/api/pod`)).ok
  },
  'a statement in CQL': async ({ cluster, cql }, trouble) => {
    await using session = await PodSession.open(cluster, { ...POD, port: cql.port })
    cql.reply = { kind: 'rows', columns: ['a'], rows: [['b']] }
    trouble()
    return (await session.execute('SELECT a', [], { consistency: 'ONE' })).rows[0]?.['a'] === 'b'
  },
  'a read from AWS': async ({ ec2 }, trouble) => {
    trouble()
    return (await ec2.listVolumes(['vol-1'])).length === 1
  },
  'a detachment': async ({ ec2, made }, trouble) => {
    trouble()
    await detachVolume(ec2, 'vol-1', 'i-1', { force: true })
    return made.length === 1
  },
  "an ACL's replacement": async ({ ec2, made }, trouble) => {
    const isOld = ({ aclId }: { aclId: string }): boolean => (trouble(), aclId === 'acl-old')
    return (await replaceAcl(ec2, 'subnet-1', 'acl-new', isOld)) === undefined && made.length === 1
  },
}

/** A 429 may come from a disruption budget, and a command without an answer may have begun. */
const NOT_REPEATED: Record<string, readonly Trouble[]> = {
  'an eviction': ['throttle'],
  "a scenario's own command": ['drop', 'silence', 'lose-answers'],
}

const AN_ERROR = expect.any(Error)

/** Each start opens many connections. All at once, they would keep this process from answering. */
let starting: Promise<unknown> = Promise.resolve()
function startInTurn(): Promise<Servers> {
  const servers = starting.then(startServers)
  starting = servers
  return servers
}

test.concurrent.for(Object.entries(CALLS))(
  '%s in each kind of trouble',
  { timeout: 60_000 },
  async ([name, call]) => {
    const resultIn = async (kind: Trouble): Promise<unknown> => {
      await using servers = await startInTurn()
      let hits: Promise<number> | undefined
      const trouble = (): void => void (hits ??= servers.disturb(kind))
      const result = await call(servers, trouble).catch((error: unknown) => error)
      expect(await hits).toBeGreaterThan(0)
      return [kind, result]
    }
    expect(await Promise.all(TROUBLES.map(resultIn))).toEqual(
      TROUBLES.map((kind) => [kind, NOT_REPEATED[name]?.includes(kind) ? AN_ERROR : true]),
    )
  },
)

test("a detachment that EC2 refuses at the first try is not taken for the run's own", async () => {
  await using servers = await startServers()
  servers.made.push('by somebody else')
  await expect(detachVolume(servers.ec2, 'vol-1', 'i-1', { force: true })).rejects.toMatchObject({
    name: 'IncorrectState',
  })
})
