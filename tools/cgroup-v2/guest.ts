import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { z } from 'zod'
import { run } from '../../lab/std/run.ts'
import { QEMU } from './emulator.ts'
import type { GuestFiles } from './guest-files.ts'
import type * as steps from './steps.ts'

/**
 * The guest's clock counts instructions, so no time limit in it depends on the emulator's speed or
 * on the host's load. With `-icount shift=0`, QEMU takes each for a nanosecond. The kernel is told
 * that its timer is faster than it is, so that this many make a second.
 */
const INSTRUCTIONS_PER_SECOND = 8e9
const TIMER_HZ = 62.5e6

const KERNEL_OPTIONS = [
  'root=/dev/vda rw rootflags=noinit_itable console=ttyAMA0 quiet panic=-1',
  'cgroup_no_v1=all',
  // These only save time. With fixed addresses, QEMU translates a program once.
  'mitigations=off norandmaps init_on_alloc=0',
  'systemd.unit=calls.service systemd.wants=debug-shell.service systemd.debug_shell=ttyAMA0',
]

const answer = z.object({ seen: z.unknown().optional(), error: z.string().optional() })

/**
 * An emulated arm64 computer that has only cgroup v2, and no network card. It leaves its disk
 * unchanged. Its folder has `console.log`, and `console.sock` with a root shell.
 */
export class Guest implements AsyncDisposable {
  readonly #qemu: ChildProcessByStdio<Writable, Readable, null>
  readonly #lines: AsyncIterator<string, undefined>
  readonly #ended: Promise<unknown>
  readonly #log: string

  static async boot(files: GuestFiles, folder: string, memoryGiB: number): Promise<Guest> {
    const machine = [
      ['-nodefaults', '-no-reboot', '-display', 'none', '-nic', 'none'],
      ['-machine', 'virt,gic-version=3', '-m', `${memoryGiB}G`, '-cpu', 'neoverse-n1'],
    ].flat()
    const devices = join(folder, 'devices.dtb')
    await run`${QEMU} ${machine} -machine dumpdtb=${devices}`
    await run`fdtput ${devices} /timer clock-frequency ${(TIMER_HZ * INSTRUCTIONS_PER_SECOND) / 1e9}`
    return new Guest([...machine, '-dtb', devices], files, folder)
  }

  private constructor(
    machine: readonly string[],
    { kernel, initrd, disk }: GuestFiles,
    folder: string,
  ) {
    this.#log = join(folder, 'console.log')
    const options = [
      machine,
      // An idle guest skips ahead to its next timer.
      ['-accel', 'tcg', '-icount', 'shift=0,sleep=off'],
      ['-kernel', kernel, '-initrd', initrd, '-append', KERNEL_OPTIONS.join(' ')],
      ['-drive', `id=disk,if=none,format=raw,cache=unsafe,snapshot=on,file=${disk}`],
      ['-device', 'virtio-blk-device,drive=disk', '-device', 'virtio-rng-device'],
      ['-chardev', 'socket,id=console,path=console.sock,server=on,wait=off,logfile=console.log'],
      ['-serial', 'chardev:console', '-chardev', 'stdio,id=calls'],
      ['-device', 'virtio-serial-device', '-device', 'virtserialport,chardev=calls,name=calls'],
    ].flat()
    this.#qemu = spawn('setpriv', ['--pdeathsig', 'KILL', QEMU, ...options], {
      cwd: folder,
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    // `call` reports that the guest has ended.
    this.#qemu.stdin.on('error', () => undefined)
    this.#ended = once(this.#qemu, 'exit')
    this.#lines = createInterface({ input: this.#qemu.stdout })[Symbol.asyncIterator]()
  }

  /** Runs a step in the guest, as soon as it has booted. Returns what the step saw. */
  async call(step: keyof typeof steps): Promise<unknown> {
    this.#qemu.stdin.write(`${step}\n`)
    const { value } = await this.#lines.next()
    if (value === undefined) throw new Error(`The guest has ended; read ${this.#log}.`)
    const { seen, error } = answer.parse(JSON.parse(value))
    if (error !== undefined) throw new Error(`In the guest: ${error}`)
    return seen
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#qemu.kill('SIGKILL')
    await this.#ended
  }
}
