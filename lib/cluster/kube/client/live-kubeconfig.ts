import { type DispatcherOptions, KubeConfig, type User } from '@kubernetes/client-node'
import { Connections } from './connections.ts'
import { CredentialPlugin, type Credentials } from './credential-plugin.ts'
import { envProxy } from './env-proxy.ts'
import { type ContextEntry, readContext } from './kubeconfig.ts'
import type { Login } from './login.ts'

interface KubeconfigOptions {
  readonly kubeconfig: string
  readonly context: string
  readonly impersonate?: string
}

/**
 * A context whose credentials are renewed. client-node itself reads them only once, and keeps
 * connections whose certificate has expired.
 */
export class LiveKubeConfig extends KubeConfig {
  readonly #options: KubeconfigOptions
  #entry: ContextEntry
  #login: Login | undefined
  #looking: Promise<Login> | undefined
  readonly #connections = new Connections(this)

  /**
   * Reads the context. It calls no command and no server.
   *
   * @throws PreflightError when the context doesn't exist or is incomplete
   */
  static async open(options: KubeconfigOptions): Promise<LiveKubeConfig> {
    return new LiveKubeConfig(options, await readEntry(options))
  }

  private constructor(options: KubeconfigOptions, entry: ContextEntry) {
    super()
    this.#options = options
    this.#entry = entry
    useEntry(this, entry, options.context)
  }

  /** The connections that calls share. */
  get connections(): Connections {
    return this.#connections
  }

  /**
   * The present login.
   *
   * @throws LoginError when the credentials come from a command and it gives none
   */
  async login(): Promise<Login> {
    const login = this.#login
    return login && login.plugin?.current === login.credentials ? login : this.#look()
  }

  /**
   * Reads the credentials again because the API server answered 401.
   *
   * @param refused the login that was refused
   * @returns whether there are new credentials for another attempt
   * @throws LoginError
   */
  async renew(refused: Login): Promise<boolean> {
    if (this.#login?.key === refused.key) await this.#look(refused.credentials)
    return this.#login?.key !== refused.key
  }

  override async applySecurityAuthentication(
    ...[request]: Parameters<KubeConfig['applySecurityAuthentication']>
  ): Promise<void> {
    await this.#connections.prepare(request)
  }

  override async applyToHTTPSOptions(
    ...[options]: Parameters<KubeConfig['applyToHTTPSOptions']>
  ): Promise<void> {
    const { config } = await this.login()
    await config.applyToHTTPSOptions(options)
  }

  #look(refused?: Credentials): Promise<Login> {
    this.#looking ??= this.#lookNow(refused).finally(() => (this.#looking = undefined))
    return this.#looking
  }

  async #lookNow(refused: Credentials | undefined): Promise<Login> {
    const before = this.#login
    if (before) this.#entry = await this.#readAgain()
    const { cluster, user, exec } = this.#entry
    // Like kubectl, send no secrets over a connection that everybody can read.
    const isSecure = cluster.server.startsWith('https:')
    const plugin = isSecure && exec ? CredentialPlugin.of(exec, this.#entry) : undefined
    const credentials = await plugin?.credentials(refused)
    const { exec: _command, ...whole } = user
    const { name, impersonateUser } = user
    const nobody = { name, ...(impersonateUser === undefined ? {} : { impersonateUser }) }
    const current: User = {
      ...(isSecure ? whole : nobody),
      ...(credentials?.token === undefined ? {} : { token: credentials.token }),
      ...(credentials?.cert === undefined ? {} : { certData: base64(credentials.cert) }),
      ...(credentials?.key === undefined ? {} : { keyData: base64(credentials.key) }),
    }
    const key = JSON.stringify([cluster, current])
    const connectionKey = JSON.stringify([cluster, current.certData, current.keyData])
    const isSame = before?.key === key
    const settled = (http2: boolean): KubeConfig => {
      const config = new SettledKubeConfig(http2)
      useEntry(config, { cluster, user: current }, this.#options.context)
      return config
    }
    const { config, sharing } = isSame ? before : { config: settled(false), sharing: settled(true) }
    this.#login = { config, sharing, key, connectionKey, credentials, plugin }
    return this.#login
  }

  /**
   * Reads the kubeconfig again, because a tool may have written new credentials. An entry with
   * another server is ignored, because that is another cluster, which must never be used.
   */
  async #readAgain(): Promise<ContextEntry> {
    try {
      const entry = await readEntry(this.#options)
      return entry.cluster.server === this.#entry.cluster.server ? entry : this.#entry
    } catch {
      // The file is half written or missing. The old entry may still work.
      return this.#entry
    }
  }
}

/** client-node's kubeconfig, with our own settings for the connections to every kind of server. */
class SettledKubeConfig extends KubeConfig {
  readonly #http2: boolean

  constructor(http2: boolean) {
    super()
    this.#http2 = http2
  }

  override createDispatcherOptions(
    ...args: Parameters<KubeConfig['createDispatcherOptions']>
  ): DispatcherOptions {
    const options = super.createDispatcherOptions(...args)
    // With HTTP/2, calls share a connection. The API server closes it after a 401 (Kubernetes
    // 1.36). undici 8.12 then fails the other calls without a reason that anybody could use.
    const protocol = { allowH2: this.#http2 }
    if (options.type === 'proxy' || options.type === 'socks') {
      return { ...options, requestTls: { ...options.requestTls, ...protocol } }
    }
    const connect =
      options.type === 'agent'
        ? options.connect
        : { keepAlive: true, keepAliveInitialDelay: 30_000 }
    return { type: 'agent', connect: { ...connect, ...protocol } }
  }
}

async function readEntry(options: KubeconfigOptions): Promise<ContextEntry> {
  const entry = await readContext(options.kubeconfig, options.context)
  const { cluster, user } = entry
  // client-node knows only the kubeconfig's own `proxy-url`. kubectl also uses the environment's
  // proxy.
  const proxyUrl = cluster.proxyUrl ?? envProxy(cluster.server, process.env)
  return {
    ...entry,
    cluster: {
      ...cluster,
      ...(proxyUrl === undefined ? {} : { proxyUrl }),
      // client-node refuses servers without TLS, except if it is told not to check TLS.
      skipTLSVerify: cluster.skipTLSVerify || cluster.server.startsWith('http:'),
    },
    user:
      options.impersonate === undefined ? user : { ...user, impersonateUser: options.impersonate },
  }
}

function useEntry(
  config: KubeConfig,
  { cluster, user }: Pick<ContextEntry, 'cluster' | 'user'>,
  context: string,
): void {
  config.loadFromOptions({
    clusters: [cluster],
    users: [user],
    contexts: [{ name: context, cluster: cluster.name, user: user.name }],
    currentContext: context,
  })
}

function base64(pem: string): string {
  return Buffer.from(pem).toString('base64')
}
