import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { databaseOf, shippedSetups } from '../../../discovery/recognition/known-databases.ts'
import { Cluster } from '../../../cluster/kube/client/cluster.ts'
import type { TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../../../cluster/kube/testing/borrow-api-server.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import { INSTALL_ROOT } from '../../../base/std/installation.ts'
import { restrictedKubeconfig } from '../../../../test/benches/restricted-access.ts'
import { type Chosen, judgeManifests, judgeUncreatable } from './manifests.ts'
import { prepared } from '../testing/prepared.ts'

/** A real API server, and one of its users with the rights of manifests/access/rbac.yaml. */
let api: TestApiServer
let user: Cluster
let dir = ''
beforeAll(async () => {
  api = await borrowApiServer()
  dir = await mkdtemp(join(tmpdir(), 'zonefall-judge-manifests-'))
  const kubeconfig = await restrictedKubeconfig(api.cluster, api.kubeconfig, dir)
  user = await Cluster.connect({ kubeconfig, context: api.context })
})
afterAll(async () => {
  await api[Symbol.asyncDispose]()
  await rm(dir, { recursive: true })
})

const SOURCE = join(INSTALL_ROOT, 'lib/databases/cassandra/testing/tutorial')
const NEW = { kind: 'kubeconfig', namespace: 'zonefall-not-there' } as const

/** The tutorial's Cassandra with some replaced text, and with additional objects. */
async function given(changes: Readonly<Record<string, string>>, more = ''): Promise<Chosen> {
  const files = (await readdir(SOURCE)).toSorted().map((file) => join(SOURCE, file))
  let text = (await Promise.all(files.map((file) => readFile(file, 'utf8')))).join('---\n')
  for (const [from, to] of Object.entries(changes)) {
    expect(text).toContain(from)
    text = text.replace(from, to)
  }
  const folder = await mkdtemp(join(dir, 'given-'))
  await writeFile(join(folder, 'db.yaml'), `${text}---\n${more}`)
  return { scenarios: [{ id: 'cassandra/x/y' }], manifests: { cassandra: folder } }
}

const judge = async (
  cluster: Cluster,
  target: Parameters<typeof judgeManifests>[1],
  chosen: Chosen,
) => judgeManifests(cluster, target, await prepared(chosen, target, cluster))

/** The message for the user, without the folder of the manifests. */
async function refusal(chosen: Chosen, target: { kind: 'kubeconfig'; namespace: string } = NEW) {
  const error: unknown = await judge(user, target, chosen).catch((reason: unknown) => reason)
  if (Array.isArray(error)) {
    const [first] = judgeUncreatable(user.context, error)
    return first ? `${first.text} → ${first.todo}` : 'none'
  }
  if (!(error instanceof PreflightError)) throw error
  const { message, hint } = error
  return [message.replaceAll(/\/\S*\/db.yaml/g, 'db.yaml'), hint].filter(Boolean).join(' → ')
}

const POD = '      terminationGracePeriodSeconds: 1800\n'
const SPREAD = 'topologySpreadConstraint: [{maxSkew: 1}]\n'

test('a lab may lack an operator, because a run installs it', async () => {
  const chosen = { scenarios: [{ id: 'postgresql/x/y' }], manifests: {} }
  expect(await judge(api.cluster, { ...NEW, kind: 'lab' }, chosen)).toEqual([])
  expect(await refusal(chosen)).toContain("a kind that the cluster doesn't have")
})

test("the project's own manifests are taken, and nothing is made", async () => {
  const { items: before } = await api.cluster.storage.listStorageClass()
  // This cluster has no operators.
  const all = shippedSetups().filter((name) => databaseOf(name)?.operator === undefined)
  const chosen = { scenarios: all.map((id) => ({ id: `${id}/x/y` })), manifests: {} }
  expect(await judge(user, NEW, chosen)).toEqual([])
  const { items: sets } = await api.cluster.apps.listStatefulSetForAllNamespaces()
  const { items: classes } = await api.cluster.storage.listStorageClass()
  expect(sets).toEqual([])
  expect(classes).toEqual(before)
})

describe('a run is told before anything is made', () => {
  test('of a misspelt field, and what was meant', async () => {
    expect(await refusal(await given({ [POD]: `${POD}      ${SPREAD}` }))).toBe(
      'db.yaml:31: StatefulSet cassandra has an unknown field: spec.template.spec.topologySpreadConstraint. → Did you mean topologySpreadConstraints?',
    )
  })

  test('of a field at the wrong level, and where it belongs', async () => {
    const wrong = 'topologySpreadConstraints: []\n  replicas: 3\n'
    expect(await refusal(await given({ 'replicas: 3\n': wrong }))).toBe(
      'db.yaml:31: StatefulSet cassandra has an unknown field: spec.topologySpreadConstraints. → topologySpreadConstraints belongs in spec.template.spec.',
    )
  })

  test('of a value that there is not, and of one of the wrong type', async () => {
    expect(
      await refusal(await given({ 'imagePullPolicy: Always': 'imagePullPolicy: Often' })),
    ).toBe(
      'db.yaml:31: StatefulSet cassandra would be refused: spec.template.spec.containers[0].imagePullPolicy: Unsupported value: "Often": supported values: "Always", "IfNotPresent", "Never".',
    )
    expect(await refusal(await given({ 'imagePullPolicy: Always': 'imagePullPolicy: 3' }))).toBe(
      'db.yaml:31: StatefulSet cassandra has a number in spec.template.spec.containers.imagePullPolicy, not v1.PullPolicy.',
    )
  })

  test('of all objects at once', async () => {
    const changes = { 'clusterIP: None': 'clusterIp: None', 'replicas: 3': 'minReadySeconds: -3' }
    expect(await refusal(await given(changes))).toBe(
      'The cluster would refuse 2 objects:\n' +
        '  db.yaml:16: Service cassandra has an unknown field: spec.clusterIp. Did you mean clusterIP?\n' +
        '  db.yaml:31: StatefulSet cassandra would be refused: spec.minReadySeconds: Invalid value: -3: must be greater than or equal to 0.',
    )
  })

  const monitor =
    'apiVersion: cert-manager.io/v1\nkind: Certificate\nmetadata: {name: db}\nspec: {}\n'

  test('of a kind that the cluster lacks, unless the manifests bring it', async () => {
    expect(await refusal(await given({}, monitor))).toMatch(
      /^db.yaml:\d+: Certificate db is of a kind that the cluster doesn't have: cert-manager.io\/v1 Certificate. → Omit the Certificate if/,
    )
  })

  test('of pods that nobody could make, unless the manifests bring what they need', async () => {
    const chosen = await given({ [POD]: `${POD}      priorityClassName: high\n` })
    expect(await refusal(chosen)).toMatch(
      /: StatefulSet cassandra needs the PriorityClass high\S*, which does not exist\./,
    )
  })

  test('of an object that its user may not create', async () => {
    const quota = 'apiVersion: v1\nkind: ResourceQuota\nmetadata: {name: db}\n'
    const chosen = await given({}, quota)
    expect(await refusal(chosen)).toMatch(
      /^The user of context test may not create what the manifests hold: ResourceQuota db\. → /,
    )
    // People who may only read can make a plan too.
    expect(await judge(user, NEW, chosen)).toEqual(['ResourceQuota db'])
  })
})

test('what is made without a judgement is refused as well, not made without the field', async () => {
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'strict', namespace: 'default' },
    spec: { clusterIp: 'None', ports: [{ port: 9042 }] },
  }
  await expect(user.objects.create(service)).rejects.toThrow('unknown field "spec.clusterIp"')
  const { items } = await user.core.listNamespacedService({ namespace: 'default' })
  expect(items.map(({ metadata }) => metadata?.name)).not.toContain('strict')
})

test('limits on pods count in the namespace that the run uses', async () => {
  const namespace = 'limited'
  await api.cluster.core.createNamespace({ body: { metadata: { name: namespace } } })
  const spec = { limits: [{ type: 'Container', max: { memory: '512Mi' } }] }
  const body = { metadata: { name: 'small' }, spec }
  await api.cluster.core.createNamespacedLimitRange({ namespace, body })
  expect(await refusal(await given({}), { ...NEW, namespace })).toMatch(
    /StatefulSet cassandra would be refused: maximum memory usage per Container is 512Mi/,
  )
})

test('a quota counts in the namespace that the run uses, and in no other', async () => {
  await api.cluster.core.createNamespace({ body: { metadata: { name: 'theirs' } } })
  for (const namespace of ['zonefall', 'theirs']) {
    const name = 'none'
    const hard = { 'count/statefulsets.apps': '0' }
    const body = { metadata: { name }, spec: { hard } }
    await api.cluster.core.createNamespacedResourceQuota({ namespace, body })
    // A quota has no effect until its controller has counted, and that doesn't run here.
    const counted = { ...body, status: { hard, used: hard } }
    await api.cluster.core.replaceNamespacedResourceQuotaStatus({ name, namespace, body: counted })
  }
  const chosen = await given({})
  expect(await refusal(chosen)).toBe('none')
  expect(await refusal(chosen, { ...NEW, namespace: 'theirs' })).toMatch(
    /StatefulSet cassandra would be refused: .*quota/,
  )
})
