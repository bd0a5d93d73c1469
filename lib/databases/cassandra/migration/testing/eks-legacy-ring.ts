import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { connectEc2, type Ec2 } from '../../../../cluster/aws/ec2.ts'
import { INSTALL_ROOT } from '../../../../base/std/installation.ts'
import { type EksBench, startEksBench } from '../../../../../test/benches/eks-bench.ts'
import { labKubectl } from '../../../../../test/benches/lab-kubectl.ts'
import { type InstanceShell, runOn, type ShellHost } from '../../../../migrate/instance-shell.ts'
import { launchMachines } from '../../../../migrate/testing/launch-machines.ts'
import { until } from '../../../../base/std/poll.ts'
import { LAB_COMMAND } from '../../../../cluster/targets/lab.ts'
import { LEGACY_NAMES, LEGACY_RESTART, legacyUserData } from '../legacy-user-data.ts'

const ZONES = ['us-east-1a', 'us-east-1b', 'us-east-1c'] as const
/**
 * A replacement for systemctl that restarts the database. The machines of the lab have no systemd.
 */
const SYSTEMCTL = `cat > /usr/local/bin/systemctl << 'END'
#!/bin/bash
(${LEGACY_RESTART}) > /dev/null 2>&1 < /dev/null &
END
printf '#!/bin/bash\\nexec "$@"\\n' > /usr/local/bin/sudo
chmod 755 /usr/local/bin/systemctl /usr/local/bin/sudo
`

/**
 * A lab that is used like an EKS cluster, with a Cassandra on three EC2 machines that a person
 * launched. `ssh` reaches the machines by their addresses.
 */
export class EksLegacyRing implements AsyncDisposable {
  readonly bench: EksBench
  readonly ec2: Ec2
  readonly machines: readonly ShellHost[]
  readonly #labName: string

  static async start(labName: string): Promise<EksLegacyRing> {
    const bench = await startEksBench(labName, { migrates: true })
    await bench.zonefall('init', '--context', bench.context)
    await bench.apply('zonefall-consent.yaml')
    const { env, awsEndpoint: endpoint } = bench
    const ec2 = await connectEc2({
      region: 'us-east-1',
      endpoint,
      accessKeyId: env['AWS_ACCESS_KEY_ID'] ?? '',
      secretAccessKey: env['AWS_SECRET_ACCESS_KEY'] ?? '',
    })
    const machines = await launchMachines(ec2, ZONES, {
      image: 'zonefall-cassandra-3.11',
      userData: (before) => {
        const seeds = before.slice(0, 1).map(({ address }) => address)
        const text = legacyUserData({ ...LEGACY_NAMES, seeds, device: '/dev/sdf' })
        const [first = '', ...rest] = text.split('\n')
        return [first, SYSTEMCTL, ...rest].join('\n')
      },
      nameIn: (zone) => `legacy-cassandra-${zone}`,
    })
    const ring = new EksLegacyRing(bench, ec2, machines, labName)
    await ring.untilUp()
    return ring
  }

  private constructor(bench: EksBench, ec2: Ec2, machines: readonly ShellHost[], labName: string) {
    this.bench = bench
    this.ec2 = ec2
    this.machines = machines
    this.#labName = labName
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.ec2.close()
    await this.bench[Symbol.asyncDispose]()
  }

  /** Runs a script on the first machine. */
  onFirst(script: string): Promise<string> {
    const [first] = this.machines
    if (first === undefined) throw new Error('no machine was launched')
    const shell: InstanceShell = {
      command: [...LAB_COMMAND, '--name', this.#labName, 'ssh', '{id}', '--'],
    }
    return runOn(shell, first, script)
  }

  /** Waits until all machines are up in their ring. */
  async untilUp(): Promise<void> {
    await until({ what: 'the legacy ring', budget: 'ringUp', intervalMs: 2000 }, async () => {
      const said = await this.onFirst('nodetool status 2>&1 && nodetool netstats 2>&1 || true')
      return (upIn(said) === ZONES.length && said.includes('Mode: NORMAL')) || said.slice(-200)
    })
  }

  /** A PATH that has `ssh`, `kubectl` and `npx zonefall` as a person would have them. */
  async path(): Promise<string> {
    const { bench, machines } = this
    const folder = join(bench.dir, 'bin')
    const kubectl = await labKubectl()
    const main = join(INSTALL_ROOT, 'lib/cli/main.ts')
    const lab = LAB_COMMAND.map((word) => `'${word}'`).join(' ')
    const hosts = machines.map(({ address, instanceId }) => `*@${address}) id=${instanceId} ;;`)
    const scripts = {
      npx: `shift; KUBECONFIG='${bench.kubeconfig}' exec '${process.execPath}' '${main}' "$@"`,
      kubectl: `KUBECONFIG='${bench.ownerKubeconfig}' exec '${kubectl}' "$@"`,
      // Like ssh, it gives the words to a remote shell as one line.
      ssh: `case $1 in ${hosts.join(' ')} *) exit 255 ;; esac
shift
exec ${lab} --name ${this.#labName} ssh "$id" -- bash -c "$*"`,
    }
    await mkdir(folder, { recursive: true })
    for (const [name, text] of Object.entries(scripts)) {
      await writeFile(join(folder, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 })
    }
    return `${folder}:${process.env['PATH'] ?? ''}`
  }
}

/** The number of nodes that are up in the output of `nodetool status`. */
export const upIn = (status: string): number => status.match(/^UN /gm)?.length ?? 0
