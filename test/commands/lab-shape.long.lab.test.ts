import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { $ } from 'zx'
import { shippedManifests } from '../../lib/runner/project/manifests.ts'

const cwd = mkdtempSync(join(tmpdir(), 'zonefall-shape-'))
afterAll(() => rmSync(cwd, { recursive: true }))

const CLASS = `  kmsKeyId: arn:aws:kms:eu-west-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab
allowedTopologies:
  - matchLabelExpressions:
      - { key: topology.ebs.csi.aws.com/zone, values: [eu-west-1a, eu-west-1b] }
`
const PLACEMENT = `nodeSelector:
        karpenter.sh/nodepool: db
        eks.amazonaws.com/nodegroup: db
        node-role.kubernetes.io/db: ''
        node.kubernetes.io/instance-type: r7g.16xlarge
        kubernetes.io/arch: arm64
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: etcd } } }
      `

test(
  'a large etcd on its own hosts in two zones of Europe starts, and fails with the fuller zone',
  { timeout: 900_000 },
  async () => {
    const folder = shippedManifests('etcd')
    const manifests = readdirSync(folder)
      .filter((name) => name.endsWith('.yaml'))
      .map((name) => readFileSync(join(folder, name), 'utf8'))
      .join('---\n')
      .replace('cpu: 100m', 'cpu: 48')
      .replace('memory: 128Mi', 'memory: 64Gi')
      .replace('storage: 1Gi', 'storage: 2Ti')
      .replace('volumeBindingMode', `${CLASS}$&`)
      .replace('topologySpreadConstraints', `${PLACEMENT}$&`)
      .replace(/ +minDomains: 3\n/, '')
    writeFileSync(join(cwd, 'db.yaml'), manifests)
    const env = { ...process.env, ZONEFALL_LAB: `${process.env['ZONEFALL_LAB'] ?? 'test'}-shape` }
    const program = join(import.meta.dirname, '../../lib/cli/bin.js')

    const { exitCode, stdall } = await $({
      cwd,
      env,
      nothrow: true,
      quiet: true,
    })`${process.execPath} ${program} run -f db.yaml --quick --timers short --zone eu-west-1a`

    expect(stdall).toContain('does not survive')
    expect(stdall).toContain("The lab's nodes in eu-west-1a, eu-west-1b stand in")
    expect(stdall).toContain('The lab has 4 nodes')
    expect(exitCode).toBe(1)
  },
)
