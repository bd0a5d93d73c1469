import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { Death } from './death.ts'
import { partEnvironment } from './part-environment.ts'

/** A long-running process of the lab. Its output goes to a file, because a pipe could fill up. */
export class Service {
  readonly name: string
  readonly log: string
  readonly #child: ChildProcess
  #expectedToEnd = false

  private constructor(name: string, log: string, child: ChildProcess) {
    this.name = name
    this.log = log
    this.#child = child
  }

  /** Starts `command`. If it ends without `kill`, `onDeath` is called once. */
  static start(options: {
    name: string
    log: string
    command: string
    args: readonly string[]
    env?: NodeJS.ProcessEnv | undefined
    onDeath: (error: Death) => void
  }): Service {
    const output = openSync(options.log, 'a')
    const child = spawn(options.command, options.args, {
      stdio: ['ignore', output, output],
      env: partEnvironment(options.env),
    })
    closeSync(output)
    const service = new Service(options.name, options.log, child)
    const died = (how: string) => {
      if (service.#expectedToEnd) return
      service.#expectedToEnd = true
      options.onDeath(new Death(options.name, how, options.log))
    }
    child.once('error', (error) => died(error.message))
    child.once('exit', (code, signal) => died(signal ?? `exit code ${code}`))
    return service
  }

  get pid(): number | undefined {
    return this.#child.pid
  }

  /** Kills it at once and waits until it is gone. */
  async kill(): Promise<void> {
    this.#expectedToEnd = true
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return
    const gone = once(this.#child, 'exit')
    this.#child.kill('SIGKILL')
    await gone
  }
}
