import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Aws } from '../../lib/cluster/aws/aws.ts'
import { endpointVariables } from '../../lib/cluster/aws/testing/endpoint-variables.ts'
import { startRecordingAwsProxy } from '../../lib/cluster/aws/testing/recording-proxy.ts'
import {
  startTestApiServer,
  startThreeZoneApiServer,
  type TestApiServer,
} from '../../lib/cluster/kube/testing/api-server.ts'
import { filesBelow } from '../../lib/runner/results/files-below.ts'
import { startSimulatedAccount } from '../benches/simulated-account.ts'
import { Supervision } from '../benches/supervision.ts'

test("no file in a run's folder has a secret, whichever process has read it", async () => {
  await using api = await startThreeZoneApiServer()
  await using supervision = await Supervision.open(api, 'secrets')
  const { core, apps } = api.cluster
  const namespace = 'team-0'
  const metadata = { name: 'exporter', labels: { app: 'exporter' } }
  const env = [{ name: 'MYSQL_PASSWORD', value: 'canary-of-a-pod' }]
  const template = { metadata, spec: { containers: [{ name: 'e', image: 'exporter:1', env }] } }
  await core.createNamespace({ body: { metadata: { name: namespace } } })
  await core.createNamespacedConfigMap({
    namespace,
    body: { metadata, data: { 'my.cnf': '[client]\npassword=canary-of-a-file\n' } },
  })
  await apps.createNamespacedDeployment({
    namespace,
    body: { metadata, spec: { replicas: 0, selector: { matchLabels: metadata.labels }, template } },
  })
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('PGPASSWORD', 'canary-of-pg')
  vi.stubEnv('MYSQL_PWD', 'canary-of-mysql')

  const run = supervision.start(['secrets/printed'])
  expect({ code: await run.ended, output: run.output() }).toMatchObject({ code: 1 })
  const dir = join(supervision.out, 'latest')
  const read = (file: string): Promise<string> => readFile(join(dir, file), 'utf8')
  const leaking: string[] = []
  for (const file of await filesBelow(dir, dir)) {
    if ((await read(file)).includes('canary-of')) leaking.push(file)
  }
  expect(JSON.parse(await read('run.json')).zonefallVersion).toMatch(/^\d+\.\d+\.\d+/)
  expect(leaking).toEqual([])
  expect(run.output()).not.toContain('canary-of')
  expect(await read('logs/vitest.log')).toContain('written [redacted]')
  expect(await read('results.ndjson')).toContain('printed [redacted] [redacted]')
})

/** Makes a Node for each instance, and hides secrets in the account. @returns the ids to expect */
async function furnish({ cluster: { core } }: TestApiServer, aws: Aws): Promise<string[]> {
  const ec2 = await aws.ec2()
  const { client, sdk } = ec2
  const instances = await ec2.listInstances()
  for (const [at, { InstanceId, Placement }] of instances.entries()) {
    const zone = Placement?.AvailabilityZone ?? ''
    const metadata = { name: `node-${'abc'[at]}`, labels: { 'topology.kubernetes.io/zone': zone } }
    await core.createNode({
      body: { metadata, spec: { providerID: `aws:///${zone}/${InstanceId}` } },
    })
  }
  const { VolumeId = '' } = await client.send(
    new sdk.CreateVolumeCommand({ AvailabilityZone: 'us-east-1a', Size: 1 }),
  )
  const ids = [...instances.map(({ InstanceId = '' }) => InstanceId), VolumeId]
  await client.send(
    new sdk.CreateTagsCommand({ Resources: ids, Tags: [{ Key: 'db', Value: 'canary-of-a-tag' }] }),
  )
  const spec = {
    accessModes: ['ReadWriteOnce'],
    capacity: { storage: '1Gi' },
    claimRef: { namespace: 'afar', name: 'data-db-0' },
    csi: { driver: 'ebs.csi.aws.com', volumeHandle: VolumeId },
  }
  await core.createPersistentVolume({ body: { metadata: { name: 'detached' }, spec } })
  return ids
}

async function addCrashingPod({ cluster: { core } }: TestApiServer): Promise<void> {
  const [namespace, name] = ['kube-system', 'aws-node-x']
  const container = { name: 'c', image: 'cni:1', args: ['--key=canary-of-an-argument'] }
  const env = [{ name: 'LICENCE', value: 'canary-of-a-variable' }]
  const metadata = { name, annotations: { note: 'canary-of-an-annotation' } }
  const body = await core.createNamespacedPod({
    namespace,
    body: { metadata, spec: { containers: [{ ...container, env }] } },
  })
  const state = { waiting: { reason: 'CrashLoopBackOff' } }
  const lastState = { terminated: { exitCode: 1, message: 'canary-of-its-last-words' } }
  const crashing = { name: 'c', image: 'cni:1', imageID: '', ready: false, restartCount: 7 }
  body.status = { containerStatuses: [{ ...crashing, state, lastState }] }
  await core.replaceNamespacedPodStatus({ namespace, name, body })
}

test('on EKS, the folder has every call to AWS, and after a failure the state of the platform', async () => {
  await using api = await startTestApiServer()
  await using account = await startSimulatedAccount()
  await using proxy = await startRecordingAwsProxy(account.access.endpoint ?? '')
  await using supervision = await Supervision.open(api, 'afar')
  await using stack = new AsyncDisposableStack()
  const owner = new Aws({ ...account.access, accessKeyId: 'AKIDOWNER' })
  const ids = await furnish(
    api,
    stack.adopt(owner, (one) => one.close()),
  )
  await addCrashingPod(api)
  // The run has only the permissions of manifests/access/, and its keys are in no variable.
  const keys = join(supervision.out, 'credentials')
  await writeFile(
    keys,
    '[default]\naws_access_key_id=AKIDTEST\naws_secret_access_key=canary-of-a-key\naws_session_token=canary-of-a-session\n',
  )
  onTestFinished(() => void vi.unstubAllEnvs())
  const variables = {
    ...endpointVariables(proxy.url),
    AWS_REGION: 'us-east-1',
    AWS_CONFIG_FILE: keys,
    AWS_SHARED_CREDENTIALS_FILE: keys,
    AWS_ACCESS_KEY_ID: undefined,
  }
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
  const dir = join(supervision.out, 'latest')
  const read = (file: string): Promise<string> => readFile(join(dir, file), 'utf8')
  const runAndCompareCalls = async (filter: string, code: number): Promise<string> => {
    const earlier = proxy.calls.length
    const run = supervision.start([filter])
    expect({ code: await run.ended, output: run.output() }).toMatchObject({ code })
    const text = await read('logs/aws-calls.ndjson')
    const lines = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
    const made = proxy.calls.slice(earlier).map(({ action }) => action)
    expect(lines.map(({ action }): string => action).toSorted()).toEqual(made.toSorted())
    for (const line of lines)
      expect(line).toMatchObject({ attempts: 1, requestId: expect.any(String) })
    return text
  }

  expect(await runAndCompareCalls('demo/good', 0)).toContain('"source":"supervisor"')
  expect((await filesBelow(dir, dir)).join()).not.toContain('aws-instances')

  const calls = await runAndCompareCalls('secrets/platform', 4)
  expect(calls).toContain('"source":"scenario","scenario":"secrets/platform/in-its-body"')
  for (const logs of [
    'logs/secrets-platform-in-its-body',
    'logs/secrets-platform-in-its-heal',
    'logs/after-undo',
  ]) {
    const view =
      (await read(`${logs}/aws-instances.json`)) + (await read(`${logs}/aws-volumes.json`))
    for (const id of ids) expect(view).toContain(id)
    expect(view).toMatch(/"Key": "db",\s*"Value": "\[redacted\]"/)
    expect(JSON.parse(await read(`${logs}/aws-groups.json`))).toMatchObject([
      { DesiredCapacity: 3 },
    ])
    expect(JSON.parse(await read(`${logs}/kube-system-pods.json`))).toMatchObject([
      { containers: [{ restartCount: 7, state: { waiting: { reason: 'CrashLoopBackOff' } } }] },
    ])
  }
  const files = await filesBelow(dir, dir)
  expect(files.join()).not.toContain('not-collected')
  const texts = await Promise.all(files.map((file) => read(file)))
  expect(files.filter((_, at) => texts[at]?.includes('canary-of'))).toEqual([])
})
