import { spawn } from 'node:child_process'
import { accessSync, constants } from 'node:fs'
import { delimiter, join, sep } from 'node:path'
import { isatty } from 'node:tty'
import pRetry from 'p-retry'
import { z } from 'zod'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { BUDGETS } from '../../../base/std/budgets.ts'
import type { ContextEntry, ExecEntry } from './kubeconfig.ts'
import { betweenCommands } from '../../../base/std/command-state.ts'

/** The credentials from a plugin, and the time for which they are valid. */
export interface Credentials {
  readonly token?: string
  /** In PEM. */
  readonly cert?: string
  readonly key?: string
  /** Epoch milliseconds; infinite if the plugin doesn't say. */
  readonly expiresAtMs: number
  /**
   * The time from which new credentials are requested, early enough that nobody has to wait for
   * them.
   */
  readonly renewAtMs: number
}

/** There are no credentials now. Another attempt is harmless, and works after a new login. */
export class LoginError extends InconclusiveError {
  /** Tells `poll` to continue after this error. */
  readonly isTransient = true
}

const credentialSchema = z.looseObject({
  apiVersion: z.string(),
  kind: z.literal('ExecCredential'),
  status: z.looseObject({
    expirationTimestamp: z.string().nullish(),
    token: z.string().nullish(),
    clientCertificateData: z.string().nullish(),
    clientKeyData: z.string().nullish(),
  }),
})

/** The number of retries for a command that has worked before. */
const RETRIES = 2

/**
 * New credentials are requested in the last fifth of the old ones' life, but not earlier than a
 * minute before its end.
 */
const EARLY_SHARE = 0.2
const EARLY_MS = 60_000

/** The plugins of this process. All clients share them, so a person has to log in only once. */
const plugins = new Map<string, CredentialPlugin>()
betweenCommands(() => plugins.clear())

/**
 * The command that gives a kubeconfig's credentials (`aws eks get-token`, `kubelogin`). It is
 * called as kubectl calls it, by the protocol `client.authentication.k8s.io`.
 */
export class CredentialPlugin {
  readonly #exec: ExecEntry
  readonly #cluster: object
  #last: Credentials | undefined
  #asking: Promise<Credentials> | undefined
  /** The credentials for which an early renewal was already requested. Once is enough. */
  #renewed: Credentials | undefined

  /** The plugin of a context; one for the whole process. */
  static of(exec: ExecEntry, { execCluster }: Pick<ContextEntry, 'execCluster'>): CredentialPlugin {
    const key = JSON.stringify([exec, execCluster])
    const plugin = plugins.get(key) ?? new CredentialPlugin(exec, execCluster)
    plugins.set(key, plugin)
    return plugin
  }

  private constructor(exec: ExecEntry, cluster: object) {
    this.#exec = exec
    this.#cluster = cluster
  }

  /** The last credentials, while they are valid. */
  get current(): Credentials | undefined {
    const last = this.#last
    if (last === undefined || Date.now() >= last.expiresAtMs) return undefined
    if (Date.now() >= last.renewAtMs && this.#renewed !== last) {
      this.#renewed = last
      // If this fails, the plugin is asked again when the old credentials have expired.
      this.#ask().catch(() => undefined)
    }
    return last
  }

  /**
   * Valid credentials: the last ones, or new ones from the command.
   *
   * @param refused credentials that the API server no longer accepts
   * @throws LoginError when the command doesn't exist, fails, or gives no usable answer
   */
  async credentials(refused?: Credentials): Promise<Credentials> {
    const { current } = this
    return current && current !== refused ? current : this.#ask()
  }

  #ask(): Promise<Credentials> {
    this.#asking ??= this.#askPatiently().finally(() => (this.#asking = undefined))
    return this.#asking
  }

  #askPatiently(): Promise<Credentials> {
    const ask = async () => (this.#last = this.#read(await this.#run()))
    return pRetry(ask, { retries: this.#last ? RETRIES : 0, factor: 1 })
  }

  async #run(): Promise<string> {
    const { apiVersion, args, env, interactiveMode, provideClusterInfo } = this.#exec
    const isInteractive = interactiveMode !== 'Never' && isatty(0)
    if (interactiveMode === 'Always' && !isInteractive) {
      throw this.#error('wants to ask something, and there is no terminal')
    }
    const spec = {
      ...(provideClusterInfo ? { cluster: this.#cluster } : {}),
      interactive: isInteractive,
    }
    const child = spawn(this.#find(), args ?? [], {
      stdio: [isInteractive ? 'inherit' : 'ignore', 'pipe', 'pipe'],
      timeout: BUDGETS.login,
      env: {
        ...process.env,
        ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value])),
        KUBERNETES_EXEC_INFO: JSON.stringify({ kind: 'ExecCredential', apiVersion, spec }),
      },
    })
    let output = ''
    let errors = ''
    child.stdout?.setEncoding('utf8').on('data', (chunk: string) => (output += chunk))
    child.stderr?.setEncoding('utf8').on('data', (chunk: string) => {
      errors += chunk
      // The command may print the page to open and the code to type.
      if (isInteractive) process.stderr.write(chunk)
    })
    const { promise: ended, resolve, reject } = Promise.withResolvers<string>()
    child.on('error', reject)
    child.on('close', (code) => resolve(String(code)))
    // A killed command may leave a child that keeps its output open.
    child.on('exit', (_, signal) => void (signal && resolve(signal)))
    const code = await ended.catch((error: unknown) => {
      throw this.#error('could not be started', error)
    })
    if (code === '0') return output
    const last = errors.trim().split('\n').at(-1)?.trim().replace(/\.$/, '')
    throw this.#error(`failed: ${last || `it ended with ${code} and said nothing`}`)
  }

  #read(output: string): Credentials {
    const { apiVersion } = this.#exec
    let credential: z.infer<typeof credentialSchema>
    try {
      credential = credentialSchema.parse(JSON.parse(output))
    } catch (error) {
      // Don't quote the output. It may contain half a secret, and a JSON error quotes it too.
      throw this.#error(`gave no ExecCredential${error instanceof z.ZodError ? '' : ' in JSON'}`)
    }
    if (credential.apiVersion !== apiVersion) {
      throw this.#error(`speaks ${credential.apiVersion}, and the kubeconfig wants ${apiVersion}`)
    }
    const { token, clientCertificateData: cert, clientKeyData: key } = credential.status
    if (!token && !(cert && key)) throw this.#error('gave neither a token nor a certificate')
    const expiry = Date.parse(credential.status.expirationTimestamp ?? '')
    const expiresAtMs = Number.isNaN(expiry) ? Infinity : expiry
    const earlyMs = Math.min(EARLY_MS, EARLY_SHARE * (expiresAtMs - Date.now()))
    return {
      ...(token ? { token } : {}),
      ...(cert && key ? { cert, key } : {}),
      expiresAtMs,
      renewAtMs: expiresAtMs - earlyMs,
    }
  }

  /**
   * The command's path. It is searched on this process's PATH, because `env` is only for the
   * command.
   */
  #find(): string {
    const { command, installHint } = this.#exec
    const folders = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '')
    const paths = command.includes(sep) ? [command] : folders.map((folder) => join(folder, command))
    const found = paths.find((path) => {
      try {
        accessSync(path, constants.X_OK)
        return true
      } catch {
        return false
      }
    })
    if (found !== undefined) return found
    throw new LoginError(`The command ${command}, which gives the credentials, isn't installed.`, {
      hint: installHint?.trim() || `Install ${command}, or add its folder to PATH.`,
    })
  }

  #error(what: string, cause?: unknown): LoginError {
    return new LoginError(
      `The command ${this.#exec.command}, which gives the credentials, ${what}.`,
      { cause, hint: 'Log in again; kubectl get nodes with the same context should work first.' },
    )
  }
}
