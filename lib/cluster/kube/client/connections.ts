import {
  IsomorphicFetchHttpLibrary,
  type RequestContext,
  type ResponseContext,
} from '@kubernetes/client-node'
import { LAB_CONTEXT_PREFIX } from '../../../base/model/lab-folder.ts'
import { isDrop, isUnreachable, isUntrusted } from '../../../base/std/drops.ts'
import { USER_AGENT } from '../../../base/std/user-agent.ts'
import type { Login, LoginSource } from './login.ts'
import { betweenCommands } from '../../../base/std/command-state.ts'

/** The servers that have answered this process. */
const answered = new Set<string | undefined>()
betweenCommands(() => answered.clear())

/**
 * Connections to an API server that requests share. Polling then needs no TLS handshake for each
 * request. Another certificate gets new connections.
 */
export class Connections {
  readonly #kubeconfig: LoginSource
  readonly #sharesOne: boolean
  readonly #http = new IsomorphicFetchHttpLibrary()
  readonly #logins = new WeakMap<RequestContext, Login>()
  #key: string | undefined
  #dispatcher: ReturnType<RequestContext['getDispatcher']>

  /**
   * @param sharesOne whether all calls share one connection, by HTTP/2; default: each call has its
   *   own
   */
  constructor(kubeconfig: LoginSource, { sharesOne = false } = {}) {
    this.#kubeconfig = kubeconfig
    this.#sharesOne = sharesOne
  }

  /**
   * Adds to a request everything that it needs to be sent here.
   *
   * @throws LoginError when there are no credentials
   */
  async prepare(request: RequestContext): Promise<void> {
    const login = await this.#kubeconfig.login()
    const config = this.#sharesOne ? login.sharing : login.config
    await config.applySecurityAuthentication(request)
    request.setHeaderParam('User-Agent', USER_AGENT)
    if (this.#dispatcher === undefined || this.#key !== login.connectionKey) {
      // The old connections end by themselves when nobody uses them any more.
      this.#dispatcher = request.getDispatcher()
      this.#key = login.connectionKey
    }
    if (this.#dispatcher) request.setDispatcher(this.#dispatcher)
    this.#logins.set(request, login)
  }

  /**
   * Sends a request that was prepared here. A 401 means that nothing happened. The request is then
   * sent once more, if there are new credentials.
   *
   * @param timeoutMs time limit of each attempt; default: the request's own signal
   */
  async send(request: RequestContext, timeoutMs?: number): Promise<ResponseContext> {
    const response = await this.#sendOnce(request, timeoutMs)
    const login = this.#logins.get(request)
    answered.add(this.#kubeconfig.getCurrentCluster()?.server)
    if (response.httpStatusCode !== 401 || !login) return response
    if (!(await this.#kubeconfig.renew(login))) return response
    await response.body.text()
    await this.prepare(request)
    return this.#sendOnce(request, timeoutMs)
  }

  get hasAnswered(): boolean {
    return answered.has(this.#kubeconfig.getCurrentCluster()?.server)
  }

  /**
   * Whether a call that got no answer may get one in a moment. The user must hear at once of a server
   * that has never answered, and a lab doesn't come back.
   */
  isDrop(error: unknown): boolean {
    if (isUntrusted(error)) return false
    const isLab = this.#kubeconfig.getCurrentContext().startsWith(LAB_CONTEXT_PREFIX)
    return isDrop(error) || (this.hasAnswered && !(isLab && isUnreachable(error)))
  }

  /** Breaks the connections and all their requests. The next request makes new ones. */
  async reset(): Promise<void> {
    const dispatcher = this.#dispatcher
    this.#dispatcher = undefined
    await dispatcher?.destroy()
  }

  async #sendOnce(
    request: RequestContext,
    timeoutMs: number | undefined,
  ): Promise<ResponseContext> {
    if (timeoutMs !== undefined) request.setSignal(AbortSignal.timeout(timeoutMs))
    try {
      return await this.#http.send(request).toPromise()
    } catch (error) {
      // After a change of network, all idle connections are as dead as this one.
      const isPooled = !this.#sharesOne && this.#dispatcher === request.getDispatcher()
      if (isPooled && isSilence(error)) this.#dispatcher = undefined
      throw error
    }
  }
}

/** Whether a request ran into its time limit. */
export function isSilence(error: unknown): boolean {
  return error instanceof Error && (error.name === 'TimeoutError' || isSilence(error.cause))
}
