import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { PatchStrategy, setHeaderOptions } from '@kubernetes/client-node'
import type { TestApiServer } from '../../lib/cluster/kube/testing/api-server.ts'
import { poll, until } from '../../lib/base/std/poll.ts'
import type { RunOptions } from '../../lib/runner/run/records.ts'

/** A supervisor that runs in its own process. */
export interface Supervised {
  readonly child: ChildProcess
  readonly output: () => string
  /** The exit code; null if a signal ended it. */
  readonly ended: Promise<number | null>
}

/** The character that Ctrl-C sends. */
export const CTRL_C = '\u0003'

/** Waits until a supervisor has noticed a signal. */
export async function heard({ output }: Supervised, signal: NodeJS.Signals): Promise<void> {
  await until(
    { what: `${signal} to be heard`, budget: 'stateVisible', intervalMs: 20 },
    () => output().includes(`interrupt ${signal}`) || output(),
  )
}

/** A folder for runs, and supervisors that run the scenarios of `project/` on a cluster. */
export class Supervision implements AsyncDisposable {
  readonly out: string
  readonly #api: TestApiServer
  readonly #namespace: string
  readonly #children: ChildProcess[] = []

  static async open(api: TestApiServer, namespace: string): Promise<Supervision> {
    return new Supervision(api, namespace, await mkdtemp(join(tmpdir(), 'zonefall-out-')))
  }

  constructor(api: TestApiServer, namespace: string, out: string) {
    this.#api = api
    this.#namespace = namespace
    this.out = out
  }

  /** Starts a run of the scenarios that the filters select. */
  start(
    filters: readonly string[],
    options: Partial<RunOptions> = {},
    namespace = this.#namespace,
  ): Supervised {
    const command = this.#command(filters, options, namespace)
    return this.#follow(spawn(process.execPath, command, { stdio: ['ignore', 'pipe', 'pipe'] }))
  }

  /**
   * Does the same in its own terminal. `child` is the terminal, so SIGKILL closes it, and text
   * written to its `stdin` is typed.
   */
  startAtTerminal(filters: readonly string[]): Supervised {
    const words = [process.execPath, ...this.#command(filters, {}, this.#namespace)]
    const command = `exec ${words.map((word) => `'${word}'`).join(' ')}`
    const script = ['--quiet', '--flush', '--return', '--command', command, '/dev/null']
    return this.#follow(spawn('script', script, { stdio: 'pipe' }))
  }

  #command(filters: readonly string[], options: Partial<RunOptions>, namespace: string): string[] {
    return [
      // As in the command, the packages come from their bundles.
      `--import=${new URL('../../lib/cluster/kube/client/preload.ts', import.meta.url).href}`,
      join(import.meta.dirname, 'supervise.ts'),
      this.#api.kubeconfig,
      this.#api.context,
      namespace,
      this.out,
      JSON.stringify(options),
      ...filters,
    ]
  }

  #follow(child: ChildProcess & { readonly stdout: Readable; readonly stderr: Readable }) {
    this.#children.push(child)
    let text = ''
    child.stdout.on('data', (chunk: Buffer) => (text += chunk.toString()))
    child.stderr.on('data', (chunk: Buffer) => (text += chunk.toString()))
    const ended = once(child, 'close').then(() => child.exitCode)
    return { child, output: () => text, ended }
  }

  /** Names of the runs' folders, the oldest first. */
  async runs(): Promise<string[]> {
    return (await readdir(this.out)).filter((entry) => /^\d/.test(entry)).toSorted()
  }

  /** The folder of a run, as soon as a file in it contains a text. */
  runDirWith(file: string, text: string): Promise<string> {
    return poll(
      // On a busy machine, a worker alone takes half a minute to start.
      { what: `${text} in ${file}`, budget: 'stateVisible', budgetMs: 300_000, intervalMs: 50 },
      async () => {
        const names = await this.runs()
        for (const name of names) {
          const path = join(this.out, name, file)
          const content = existsSync(path) ? readFileSync(path, 'utf8') : ''
          if (content.includes(text)) return { done: true, value: join(this.out, name) }
        }
        return { done: false, seen: names }
      },
    )
  }

  /** Sets or removes a finalizer on a ConfigMap, which keeps it from being deleted. */
  async hold(name: string, isHeld: boolean): Promise<void> {
    await this.#api.cluster.core.patchNamespacedConfigMap(
      {
        name,
        namespace: this.#namespace,
        body: { metadata: { finalizers: isHeld ? ['zonefall.io/stays'] : null } },
      },
      setHeaderOptions('Content-Type', PatchStrategy.MergePatch),
    )
  }

  /** Names of the nodes that are cordoned. */
  async cordoned(): Promise<string[]> {
    const { items } = await this.#api.cluster.core.listNode()
    return items
      .filter(({ spec }) => spec?.unschedulable)
      .map(({ metadata }) => metadata?.name ?? '')
  }

  /** Whether the runs' namespace exists. */
  async hasNamespace(): Promise<boolean> {
    const { items } = await this.#api.cluster.core.listNamespace()
    return items.some(({ metadata }) => metadata?.name === this.#namespace)
  }

  /** Kills the remaining supervisors. */
  stop(): void {
    for (const child of this.#children) child.kill('SIGKILL')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stop()
    await rm(this.out, { recursive: true, force: true })
  }
}
