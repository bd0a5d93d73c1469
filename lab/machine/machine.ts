import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { mkdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { DeviceHost } from '../ebs/block-store.ts'
import type { HeldIo, MachineSpec } from '../ec2/backend.ts'
import { codeOf } from '../std/error-facts.ts'
import { Death } from '../std/death.ts'
import { run } from '../std/run.ts'
import { until } from '../std/until.ts'
import { cgroups } from './cgroups.ts'
import { HeldDisks } from './held-disks.ts'

/** The files that a machine starts with, in addition to its spec. They come from its image. */
export interface MachineSetup {
  /** The lower layers of its overlay, topmost first, with colons between them. */
  readonly rootfs: string
  /** Files and folders of the daemon's file system that the machine sees. */
  readonly binds: readonly { source: string; target: string; writable?: boolean }[]
}

export interface MachineOptions {
  readonly spec: MachineSpec
  readonly folder: string
  readonly cgroup: string
  /** Name of its network namespace. */
  readonly netns: string
  /** Console and service logs go here. */
  readonly logs: string
  /** Called when the machine goes off by itself. */
  readonly onDeath: (instanceId: string, error: Death) => void
}

const INIT = join(import.meta.dirname, 'init.sh')
/**
 * A kubelet may take 150 s to end its pods. Then `services.sh` needs at most 10 s to end all other
 * processes. The rest is a reserve.
 */
const SHUTDOWN_TIMEOUT_MS = 170_000

/**
 * One EC2 instance: a process with PID 1 in its own namespaces, on an overlay of the machine's
 * image. If this process is killed, all others die with it, as in a power cut.
 */
export class Machine implements DeviceHost {
  readonly spec: MachineSpec
  readonly #options: MachineOptions
  #unshare: ChildProcess | undefined
  #initPid: number | undefined
  #goingDown = false
  /** Resolves when no file system is frozen. A frozen file system can't be unmounted. */
  #thawed: Promise<void> = Promise.resolve()

  readonly #heldDisks: HeldDisks

  constructor(options: MachineOptions) {
    this.spec = options.spec
    this.#options = options
    this.#heldDisks = new HeldDisks(options.cgroup)
  }

  get isOn(): boolean {
    return this.#initPid !== undefined
  }

  /** Process id of its init, in the daemon's PID namespace; undefined while it is off. */
  get initPid(): number | undefined {
    return this.#initPid
  }

  /** Starts the machine. Resolves when its services are being started. */
  async powerOn(
    setup: MachineSetup,
    devices: readonly { device: string; minor: number }[],
  ): Promise<void> {
    const { spec, folder, cgroup, netns, logs } = this.#options
    await mkdir(logs, { recursive: true })
    await mkdir(folder, { recursive: true })
    await cgroups.prepare(cgroup)
    const console_ = openSync(join(logs, 'console.log'), 'a')
    const child = spawn(
      'nsenter',
      [
        `--net=/run/netns/${netns}`,
        'unshare',
        '--mount',
        '--pid',
        '--uts',
        '--ipc',
        '--fork',
        '--kill-child=SIGKILL',
        '/bin/bash',
        INIT,
      ],
      {
        stdio: ['ignore', console_, console_],
        env: {
          PATH: process.env['PATH'],
          MACHINE: folder,
          ROOTFS: setup.rootfs,
          CGROUP: cgroup,
          CGROUP_VERSION: String(cgroups.version),
          HOSTNAME_FQDN: spec.privateDnsName,
          DEVICES: devices.map((d) => `${d.device.replace('/dev/', '')}:${d.minor}`).join(' '),
          BINDS: [...setup.binds, { source: logs, target: '/var/log/zonefall', writable: true }]
            .map((bind) => `${bind.source}:${bind.target}:${bind.writable ? 'rw' : 'ro'}`)
            .join(' '),
        },
      },
    )
    closeSync(console_)
    this.#unshare = child
    this.#goingDown = false
    child.once('exit', () => this.#hasEnded(child))
    this.#initPid = await until(
      `starting the init of ${spec.instanceId}`,
      { timeoutMs: 10_000, intervalMs: 10, log: join(logs, 'console.log') },
      () => {
        if (child.exitCode !== null) throw this.#deathOf(child)
        return childOf(child.pid)
      },
    )
    await until(
      `the boot of ${spec.instanceId}`,
      { timeoutMs: 15_000, intervalMs: 10, log: join(logs, 'console.log') },
      async () => {
        if (!this.isOn) {
          throw this.#deathOf(child)
        }
        const command = await readFile(`/proc/${this.#initPid}/cmdline`, 'utf8')
        return command.includes('services.sh') ? true : undefined
      },
    )
  }

  /**
   * Shuts the machine down: services get SIGTERM, and file systems are synced. Resolves when it is
   * off.
   */
  async shutDown(): Promise<void> {
    await this.#thawed
    if (this.#initPid === undefined) return
    this.#goingDown = true
    await this.#heldDisks.release()
    process.kill(this.#initPid, 'SIGTERM')
    await this.#off(SHUTDOWN_TIMEOUT_MS).catch(() => this.powerOff())
    await cgroups.remove(this.#options.cgroup)
  }

  /**
   * Cuts the machine's power. If a mount namespace is only killed, it unmounts its file systems
   * cleanly, unlike in a power cut. So this first freezes every process and shuts down the disks'
   * file systems. Then it kills the processes before they thaw, so that they never see an I/O error
   * and can't close connections to their peers.
   */
  async powerOff(): Promise<void> {
    await this.#thawed
    if (this.#initPid === undefined) return
    this.#goingDown = true
    const { cgroup } = this.#options
    // A process that waits for a disk can't be frozen or killed.
    await this.#heldDisks.release()
    await cgroups.freeze(cgroup)
    for (const mount of await this.#mountsOfDisks()) await this.#shutDownFileSystem(mount.path)
    for (const pid of await cgroups.processesOf(cgroup)) killIfThere(pid)
    await cgroups.thaw(cgroup)
    await this.#off(10_000)
    await cgroups.remove(cgroup)
  }

  /** Deletes the machine's root disk. The machine must be off. */
  async destroy(): Promise<void> {
    await rm(this.#options.folder, { recursive: true, force: true })
  }

  async addDevice(device: string, minor: number): Promise<void> {
    if (!device.startsWith('/dev/sd')) {
      await this.run(['sh', '-c', `rm -f ${device} && mknod ${device} b 7 ${minor}`])
      return
    }
    // On a Nitro machine, the device is the next NVMe disk. Amazon Linux links the requested name
    // to it.
    const script = `n=1; while [ -e /dev/nvme\${n}n1 ]; do n=$((n + 1)); done
      mknod /dev/nvme\${n}n1 b 7 ${minor} && ln -sfn nvme\${n}n1 ${device}`
    await this.run(['sh', '-c', script])
  }

  async removeDevice(device: string): Promise<void> {
    await this.run(['sh', '-c', `rm -f "$(readlink -f ${device})" ${device}`])
  }

  async shutDownFileSystems(minor: number): Promise<void> {
    for (const mount of await this.#mountsOfDisks()) {
      if (mount.minor === minor) await this.#shutDownFileSystem(mount.path)
    }
  }

  async holdIo(minor: number, held: HeldIo): Promise<void> {
    if (this.isOn && !this.#goingDown) await this.#heldDisks.set(minor, held)
  }

  /** Freezes the file systems on a device. The kernel syncs them first. */
  async freezeFileSystems(minor: number): Promise<() => Promise<void>> {
    const frozen: string[] = []
    const { promise, resolve } = Promise.withResolvers<void>()
    const before = this.#thawed
    this.#thawed = Promise.all([before, promise]).then(() => undefined)
    const thaw = async (): Promise<void> => {
      for (const path of frozen.splice(0)) await this.#fsfreeze('--unfreeze', path)
      resolve()
    }
    try {
      for (const mount of await this.#mountsOfDisks()) {
        if (mount.minor !== minor) continue
        await this.#fsfreeze('--freeze', mount.path)
        frozen.push(mount.path)
      }
    } catch (error) {
      await thaw()
      throw error
    }
    return thaw
  }

  async #fsfreeze(option: string, path: string): Promise<void> {
    await run`nsenter -t ${this.#initPid} -m fsfreeze ${option} ${path}`
  }

  /** Runs a command of the machine's image inside the machine, as its root. */
  async run(command: readonly string[]): Promise<string> {
    if (this.#initPid === undefined) throw new Error(`${this.spec.instanceId} is off`)
    return run`nsenter ${this.enterArguments()} ${command}`
  }

  /** The arguments by which `nsenter` enters the machine. */
  enterArguments(): string[] {
    return ['-t', String(this.#initPid), '-m', '-u', '-i', '-n', '-p', '-C']
  }

  async #shutDownFileSystem(path: string): Promise<void> {
    // FS_IOC_SHUTDOWN without a log flush, as xfstests do it for a power failure.
    await run`nsenter -t ${this.#initPid} -m xfs_io -x -c shutdown ${path}`
  }

  /** One mount point per plugged disk that is mounted anywhere on the machine. */
  async #mountsOfDisks(): Promise<{ path: string; minor: number }[]> {
    const info = await readFile(`/proc/${this.#initPid}/mountinfo`, 'utf8')
    const byMinor = new Map<number, string>()
    for (const line of info.split('\n')) {
      const [, , device = '', , path = ''] = line.split(' ')
      const [major, minor] = device.split(':').map(Number)
      // /dev/loopN: https://docs.kernel.org/admin-guide/devices.html
      if (major === 7 && minor !== undefined && !byMinor.has(minor)) {
        byMinor.set(minor, path.replaceAll('\\040', ' '))
      }
    }
    return [...byMinor].map(([minor, path]) => ({ path, minor }))
  }

  async #off(timeoutMs: number): Promise<void> {
    const child = this.#unshare
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return
    await once(child, 'exit', { signal: AbortSignal.timeout(timeoutMs) })
  }

  #deathOf({ exitCode, signalCode }: ChildProcess): Death {
    const how = signalCode ?? `exit code ${exitCode}`
    const log = join(this.#options.logs, 'console.log')
    return new Death(`the machine ${this.spec.privateDnsName}`, how, log)
  }

  #hasEnded(child: ChildProcess): void {
    this.#initPid = undefined
    this.#unshare = undefined
    void this.#heldDisks.release()
    if (!this.#goingDown) this.#options.onDeath(this.spec.instanceId, this.#deathOf(child))
  }
}

/** `unshare --fork` has one child: the init. */
async function childOf(pid: number | undefined): Promise<number | undefined> {
  const children = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8')
  return children.trim() === '' ? undefined : Number(children.trim().split(' ')[0])
}

function killIfThere(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL')
  } catch (error) {
    if (codeOf(error) !== 'ESRCH') throw error
  }
}
