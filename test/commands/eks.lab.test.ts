import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { globSync } from 'node:fs'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import type { Plan } from '../../lib/runner/plan/describe-plan.ts'
import { Aws } from '../../lib/cluster/aws/aws.ts'
import { whoAmI } from '../../lib/cluster/aws/identity.ts'
import { endpointVariables } from '../../lib/cluster/aws/testing/endpoint-variables.ts'
import { takeResourceSnapshot } from '../../lib/runner/undo/leaks/leaks.ts'
import { liveZones } from '../../lib/cluster/targets/live-zones.ts'
import { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import { execInPod } from '../../lib/cluster/kube/streams/exec.ts'
import { nodeProblems } from '../../lib/cluster/kube/node-state.ts'
import { WatchHub } from '../../lib/cluster/kube/watch/hub.ts'
import { type EksBench, startEksBench } from '../benches/eks-bench.ts'
import { until } from '../../lib/base/std/poll.ts'
import { AWS_DOMAIN, type ForwardProxy, startForwardProxy } from '../benches/forward-proxy.ts'
import { runDemo } from '../benches/run-demo.ts'

/**
 * A person's first steps on their own EKS cluster, in this order: a refusal, the consent, the
 * doctor, the list, the plan, and a run with a fault of EC2. All with the rights of
 * manifests/access/.
 */
let bench: EksBench
let on: readonly string[] = []

beforeAll(async () => {
  bench = await startEksBench('eks-test')
  on = ['--target', 'eks', '--context', bench.context]
})
afterEach(() => void vi.unstubAllEnvs())
afterAll(() => bench[Symbol.asyncDispose]())

describe('without consent', () => {
  test('a run is refused with 3, says what mends it, and has changed nothing', async () => {
    await bench.changes()
    const { code, stderr } = await bench.zonefall('run', 'cassandra/power-cut', ...on)
    expect({ code, stderr }).toEqual({
      code: 3,
      stderr: expect.stringMatching(
        /^error: .*chaos has not consented.*\n.*npx zonefall init --context chaos .* apply -f zonefall-consent\.yaml/,
      ),
    })
    expect(await bench.changes()).toEqual([])
    expect((await readdir(bench.dir)).filter((name) => name === 'reports')).toEqual([])
  })

  test('the doctor names that alone', async () => {
    const { code, stdout } = await bench.zonefall('doctor', ...on)
    const problems = stdout.split('\n').filter((line) => line.startsWith('problem'))
    expect([code, ...problems]).toEqual([
      3,
      expect.stringContaining('consent: The cluster of context chaos has not consented'),
    ])
  })
})

describe('once its owner has applied what init wrote', () => {
  test('init has written its files', async () => {
    const { code, stdout } = await bench.zonefall('init', '--context', bench.context)
    expect([code, stdout]).toEqual([
      0,
      expect.stringMatching(/^Wrote zonefall-consent\.yaml, .*zonefall\.config\.ts\.$/m),
    ])
    await bench.apply('zonefall-consent.yaml')
    const { data } = await bench.owner.core.readNamespacedConfigMap({
      namespace: 'zonefall',
      name: 'consent',
    })
    expect(data?.['faults']).toContain('zone-link-cut')
    // Only the lab has these faults.
    expect(data?.['faults']).not.toMatch(/zone-delay|capacity-outage/)
    expect(data?.['faults']).not.toContain('zonal-shift')
  })

  test('the doctor has nothing against it', async () => {
    const { code, stdout } = await bench.zonefall('doctor', ...on, '--json')
    const findings: [state: string, check: string, values: RegExp][] = [
      ['ok', 'API server', /v1\.\d+/],
      ['ok', 'zones', /^us-east-1a \(1\b.*us-east-1b \(1\b.*us-east-1c \(1\b[^,]*$/],
      ['ok', 'rights', /\d+/],
      ['ok', 'CSI driver', /ebs\.csi\.aws\.com/],
      ['note', 'safety', /\b3 nodes\b.*\bzonefall\b.*( ip-\S+){3}$/],
      ['note', 'safety', /arn:aws:iam::0{12}:user\/\S+ .*\b0{12}\b.*us-east-1/],
      ['note', 'safety', /CoreDNS.* ip-/],
      ['note', 'safety', /EBS CSI.* ip-/],
      ['ok', 'AWS rights', /\d+ of \d+/],
      ['unknown', 'AWS rights', /only a run/],
      ['unknown', 'AWS rights', /: eks:DescribeFargateProfile$/],
      ['ok', 'safety', /consents/],
    ]
    expect(JSON.parse(stdout)).toEqual(
      findings.map(([state, check, values]) =>
        expect.objectContaining({ state, check, text: expect.stringMatching(values) }),
      ),
    )
    expect(code).toBe(0)
  })

  test('list says what runs there, also by the settings alone', async () => {
    const named = await bench.zonefall('list', '--samples', ...on)
    expect(named.stdout).toMatch(/\n {2}cassandra\/power-cut\/held\n(?: {4}[^\n]+\n){2} {4}runs\n/)
    expect(named.stdout).toMatch(/skipped: needs the capability capacity/)
    // The config file names the target, and is found in the folder.
    const settled = await bench.zonefall('list', '--samples', '--context', bench.context)
    expect([settled.code, settled.stdout]).toEqual([0, named.stdout])
    const { code, stderr } = await bench.zonefall('list', '--config', 'nowhere.ts')
    expect([code, stderr]).toEqual([3, expect.stringContaining('There is no config file')])
  })

  test('plan names what a run would touch, and touches nothing', async () => {
    await bench.changes()
    const { code, stdout } = await bench.zonefall('plan', 'cassandra/power-cut', ...on, '--json')
    expect(code).toBe(0)
    const plan: Plan = JSON.parse(stdout)
    const nodes = ['a', 'b', 'c'].map((letter, index) => ({
      name: `ip-10-0-${index + 1}-10.ec2.internal`,
      zone: `us-east-1${letter}`,
    }))
    expect(plan).toMatchObject({
      context: 'chaos',
      namespace: 'zonefall-DATE-TIME-XXXX',
      tier: 'full',
      zones: nodes.map(({ name, zone }) => ({ name: zone, nodes: [{ name }] })),
    })
    const { hits = [] } = plan.faults.find(({ fault }) => fault === 'power-cut') ?? {}
    const instance = expect.stringMatching(/^i-[0-9a-f]+$/)
    expect(hits).toMatchObject(nodes.map((node) => ({ kind: 'Node', ...node, instance })))
    const callsTo = (api: string): unknown[] =>
      plan.calls
        .filter((one) => one.api === api)
        .map(({ call, targets, because }) => [call, targets, because])
    const names = nodes.map(({ name }) => name)
    const instances = [instance, instance, instance]
    const group = expect.stringMatching(/^eks-zonefall-/)
    expect(callsTo('kubernetes')).toContainEqual(['patch nodes', names, ['out-of-service']])
    expect([...callsTo('ec2'), ...callsTo('autoscaling')]).toEqual([
      ['DeleteVolume', ['vol-*'], ['deployment']],
      ['StopInstances', instances, ['power-cut']],
      ['StartInstances', instances, ['power-cut']],
      ['SuspendProcesses', [group], ['power-cut']],
      ['ResumeProcesses', [group], ['power-cut']],
      ['SetInstanceHealth', instances, ['power-cut']],
    ])
    expect(plan.costUsd).toBeGreaterThan(0)
    const text = await bench.zonefall('plan', 'cassandra/power-cut', ...on)
    expect(text.code).toBe(0)
    const ids = hits.map((hit) => hit.instance ?? 'no id')
    for (const value of [...names, ...ids, 'StopInstances', 'USD', '3 t3.medium']) {
      expect(text.stdout).toContain(value)
    }
    expect(await bench.changes()).toEqual([])
  })

  test('a Secret for pulling images has to be there before anything is touched', async () => {
    await bench.changes()
    vi.stubEnv('ZONEFALL_IMAGE_PULL_SECRET', 'pull')
    const { code, stderr } = await bench.zonefall('run', 'cassandra/power-cut', ...on)
    expect([code, stderr]).toEqual([3, expect.stringMatching(/Secret pull .* is not in namespace/)])
    expect(await bench.changes()).toEqual([])
  })

  test('a scope may be named by the Auto Scaling group, as EC2 tells it', async () => {
    for (const [name, value] of Object.entries(bench.env)) vi.stubEnv(name, value)
    const aws = new Aws({ region: 'us-east-1' })
    try {
      const [group] = await (await aws.autoScaling()).listGroups()
      const nodesOf = async (nodeGroup = '') => {
        const scope = { nodeGroups: [nodeGroup], maxBlastRadius: 10 }
        const zones = await liveZones(bench.owner, { kind: 'eks', scope }, aws)
        return zones.flatMap(({ nodes }) => nodes.map(({ instanceId }) => instanceId))
      }
      const members = group?.Instances?.map(({ InstanceId }) => InstanceId)
      expect(members).toHaveLength(3)
      expect(new Set(await nodesOf(group?.AutoScalingGroupName))).toEqual(new Set(members))
      expect(await nodesOf('eks-another')).toEqual([])
    } finally {
      await aws.close()
    }
  })

  test('instances and groups outside the scope are nothing that a run could leave', async () => {
    for (const [name, value] of Object.entries(bench.env)) vi.stubEnv(name, value)
    const look = async (group: string) => {
      const projection = await takeResourceSnapshot({
        cluster: bench.owner,
        target: {
          kind: 'eks',
          context: bench.context,
          namespace: 'default',
          aws: { region: 'us-east-1' },
          scope: { nodeGroups: [group], maxBlastRadius: 10 },
        },
        runId: 'r',
        ownsNamespace: false,
      })
      const kinds = ['Instance', 'AutoScalingGroup', 'Subnet'] as const
      return kinds.map((kind) => Object.keys(projection[kind] ?? {}).length)
    }
    expect(await look('zonefall')).toEqual([3, 1, 3])
    expect(await look('another')).toEqual([0, 0, 0])
  })

  test('a run takes the power of a zone and gives it back, and leaves nothing', async () => {
    for (const [name, value] of Object.entries(bench.env)) vi.stubEnv(name, value)
    const { summary } = await runDemo(bench, 'power')
    expect(summary).toMatchObject({
      exitCode: 0,
      results: [{ outcome: 'pass' }],
      leaks: [],
      undoErrors: [],
      target: { kind: 'eks', scope: { nodeGroups: ['zonefall'] } },
    })
    const changes = await bench.changes()
    const calls = changes.filter((change) => /^(autoscaling:)?[A-Z]/.test(change))
    expect(calls).toEqual(
      expect.arrayContaining(['autoscaling:SuspendProcesses', 'StopInstances', 'StartInstances']),
    )
    const audit = await bench.zonefall('cleanup', '--audit', ...on)
    expect([audit.code, audit.stdout]).toEqual([
      0,
      expect.stringMatching(
        /^Not checked, because this user may neither create nor list them: DaemonSet, .*\nNothing is left in what was checked\.$/m,
      ),
    ])
  })
})

describe('when the machine of a run is lost while a zone has no power', () => {
  let lost = ''
  beforeAll(async () => {
    lost = join(bench.dir, 'lost')
    const program = join(import.meta.dirname, '../benches/demo-process.ts')
    const args = [program, bench.context, bench.kubeconfig, lost, 'power']
    const run = spawn(process.execPath, args, { env: { ...process.env, ...bench.env } })
    const journals = join(lost, 'out/*/journal.ndjson')
    await until({ what: 'the power to be cut', budget: 'nodeLost' }, async () => {
      const texts = await Promise.all(
        globSync(journals).map((journal) => readFile(journal, 'utf8').catch(() => '')),
      )
      const entries = texts.join('').split('\n')
      const cut = entries.find((line) => line.includes('"start-instances"'))
      const id = /"id":"(\w+)"/.exec(cut ?? '')?.[1] ?? 'none'
      const isCut = entries.some((line) => line.includes('"changed"') && line.includes(id))
      return isCut || entries
    })
    run.kill('SIGKILL')
    await once(run, 'close')
    await rm(lost, { recursive: true })
  })

  test('the audit names what is not undone', async () => {
    const { code, stdout } = await bench.zonefall('cleanup', '--audit', ...on)
    expect([code, stdout]).toEqual([
      4,
      expect.stringMatching(/Kubernetes: change cut the power of .*\(not undone\)/),
    ])
  })

  test('another machine brings the zone back within a minute', async () => {
    const beganMs = performance.now()
    const undone = await bench.zonefall('cleanup', ...on, '--out', join(bench.dir, 'elsewhere'))
    expect(undone).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/: \d+ changes were undone/),
    })
    expect(performance.now() - beganMs).toBeLessThan(60_000)
    const { items } = await bench.owner.core.listNode()
    expect(items.flatMap((node) => nodeProblems(node))).toEqual([])
    expect(await bench.zonefall('cleanup', '--audit', ...on)).toMatchObject({ code: 0 })
  })
})

describe('behind a proxy that is the only way out', () => {
  const API_SERVER = 'api.eks.invalid'
  const AWS = ['autoscaling', 'ec2', 'eks', 'fis', 'iam', 'sts'].map(
    (name) => `${name}.${AWS_DOMAIN}`,
  )
  let proxy: ForwardProxy
  let kubeconfig = ''

  beforeAll(async () => {
    const text = await readFile(bench.kubeconfig, 'utf8')
    const [, server = '', port = ''] = /server: (https:\/\/127\.0\.0\.1:(\d+))/.exec(text) ?? []
    proxy = await startForwardProxy({
      apiServer: { host: API_SERVER, port: Number(port) },
      awsEndpoint: bench.awsEndpoint,
      assumedRole: assumedRole(bench.env),
    })
    kubeconfig = join(bench.dir, 'proxied-kubeconfig')
    // The lab's certificate is valid only for the lab's own names.
    const named = `server: https://${API_SERVER}\n      tls-server-name: kubernetes`
    await writeFile(kubeconfig, text.replace(`server: ${server}`, named), { mode: 0o600 })
    await writeFile(join(bench.dir, 'ca.crt'), proxy.caCertificate)
    await writeFile(join(bench.dir, 'aws-config'), AWS_CONFIG)
  })
  afterAll(() => proxy[Symbol.asyncDispose]())

  test('the doctor asks all that it asks by it, and so is the role assumed', async () => {
    const behind = {
      ...endpointVariables((service) => `https://${service}.${AWS_DOMAIN}`),
      HTTPS_PROXY: proxy.url,
      NODE_EXTRA_CA_CERTS: join(bench.dir, 'ca.crt'),
      KUBECONFIG: kubeconfig,
      AWS_CONFIG_FILE: join(bench.dir, 'aws-config'),
      AWS_PROFILE: 'assuming',
    }
    const direct = await bench.zonefall('doctor', ...on)
    const { code, stdout, stderr } = await bench.zonefallWith(behind, 'doctor', ...on)
    // The lab names a user after the access key, which is hidden only if a variable has it.
    const named = direct.stdout.replace('user/[redacted]', `user/${bench.env['AWS_ACCESS_KEY_ID']}`)
    expect({ code, stdout, stderr }).toEqual({ code: 0, stdout: named, stderr: '' })
    expect(new Set(proxy.hosts)).toEqual(new Set([API_SERVER, ...AWS]))
    // The first of these calls fetch the credentials.
    expect(proxy.hosts.filter((host) => host.startsWith('sts')).length).toBeGreaterThan(1)
  })

  test('sessions in pods and watches go by it as well', async () => {
    vi.stubEnv('HTTPS_PROXY', proxy.url)
    const cluster = await Cluster.connect({ kubeconfig, context: bench.context })
    const count = () => proxy.hosts.filter((host) => host === API_SERVER).length
    const pods = await cluster.core.listNamespacedPod({
      namespace: 'kube-system',
      labelSelector: 'app=ebs-csi-controller',
    })
    const [pod] = pods.items
    const before = count()
    const command = ['/aws-ebs-csi-driver', '--version']
    const said = await execInPod(cluster, {
      namespace: 'kube-system',
      pod: pod?.metadata?.name ?? '',
      container: 'ebs-plugin',
      command,
    })
    expect(said).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('driverVersion') })
    const afterExec = count()
    expect(afterExec).toBeGreaterThan(before)
    // The proxy is closed before the next count, because its watches continue to ask.
    await (async () => {
      await using hub = await WatchHub.start(cluster, { namespace: 'kube-system', kinds: ['node'] })
      expect(hub.state('node').size).toBe(3)
    })()
    expect(count()).toBeGreaterThan(afterExec)
  })

  test('calls to AWS go past it if NO_PROXY names their host', async () => {
    // The lab's API server speaks TLS, with a certificate that the SDK doesn't trust.
    const endpoint = bench.owner.kubeconfig.getCurrentCluster()?.server ?? bench.awsEndpoint
    const access = { region: 'us-east-1', endpoint, accessKeyId: 'a', secretAccessKey: 's' }
    vi.stubEnv('HTTPS_PROXY', proxy.url)
    await expect(whoAmI(access)).rejects.toThrow('403')
    const asked = proxy.hosts.length
    vi.stubEnv('NO_PROXY', 'example.com,127.0.0.1')
    await expect(whoAmI(access)).rejects.toThrow('certificate')
    expect(proxy.hosts.length).toBe(asked)
  })
})

const AWS_CONFIG = `[profile assuming]
role_arn = arn:aws:iam::000000000000:role/zonefall
source_profile = person
region = us-east-1

[profile person]
aws_access_key_id = AKIDPERSON
aws_secret_access_key = secret
region = us-east-1
`

/** A session with the keys that the lab knows. */
function assumedRole(env: Readonly<Record<string, string>>): string {
  const expires = new Date(Date.now() + 3_600_000).toISOString()
  return `<AssumeRoleResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleResult>
    <Credentials>
      <AccessKeyId>${env['AWS_ACCESS_KEY_ID']}</AccessKeyId>
      <SecretAccessKey>${env['AWS_SECRET_ACCESS_KEY']}</SecretAccessKey>
      <SessionToken>token</SessionToken><Expiration>${expires}</Expiration>
    </Credentials>
  </AssumeRoleResult><ResponseMetadata><RequestId>r</RequestId></ResponseMetadata></AssumeRoleResponse>`
}
