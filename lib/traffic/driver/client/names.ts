import { Resolver } from 'node:dns/promises'
import { existsSync, readFileSync } from 'node:fs'
import { isIP, type LookupFunction } from 'node:net'
import { callbackify } from 'node:util'
import { before } from './connecting.ts'
import { codeOf } from './operation-outcome.ts'

/** The time limit for one question to the name server. It is asked twice. */
const RESOLVE_TIMEOUT_MS = 1500
/** The time limit for the name server, if the client remembers an earlier answer. */
const REFRESH_TIMEOUT_MS = 500
const RESOLV_CONF = '/etc/resolv.conf'

interface NamesOptions {
  /** How long the last answer for a name counts while no name server answers; default: not at all. */
  readonly cacheMs?: number
  /** Addresses that count as answers from the start. */
  readonly known?: readonly (readonly [name: string, address: string])[]
  /** Default for both: the system's. */
  readonly nameServers?: readonly string[]
  readonly searchDomains?: readonly string[]
}

/**
 * Asks the name server directly. The system's own look-up would hold one of four threads for as
 * long as the name server is silent. The history is written by the same threads.
 */
export class Names {
  readonly #options: NamesOptions
  readonly #searchDomains: readonly string[]
  readonly #answers = new Map<string, { addresses: readonly string[]; atMs: number }>()

  constructor(options: NamesOptions = {}) {
    this.#options = options
    this.#searchDomains = options.searchDomains ?? systemSearchDomains()
    for (const [name, address] of options.known ?? []) this.#remember(name, [address])
  }

  /** @throws the error of the name server; NoAnswerInTime */
  async resolve(host: string, limitMs: number): Promise<readonly string[]> {
    if (isIP(host) !== 0) return [host]
    if (host === 'localhost') return ['127.0.0.1']
    const { cacheMs = 0, nameServers } = this.#options
    const resolver = new Resolver({ timeout: RESOLVE_TIMEOUT_MS, tries: 2 })
    if (nameServers) resolver.setServers(nameServers)
    const answer = this.#answers.get(host)
    const last = answer && performance.now() - answer.atMs < cacheMs ? answer.addresses : undefined
    return before(
      last ? REFRESH_TIMEOUT_MS : limitMs,
      () => resolver.cancel(),
      async () => this.#remember(host, await this.#search(resolver, host)),
    ).catch((error: unknown) => {
      if (!last || hasNoAddress(error)) throw error
      return last
    })
  }

  /** `resolve`, as a socket's option. */
  readonly lookup: LookupFunction = (host, { all }, done) => {
    callbackify(() => this.resolve(host, 2 * RESOLVE_TIMEOUT_MS))((error, addresses) => {
      if (error !== null) return done(error, '')
      const [first = ''] = addresses
      const found = addresses.map((address) => ({ address, family: isIP(address) }))
      return all === true ? done(null, found) : done(null, first, isIP(first))
    })
  }

  #remember(host: string, addresses: readonly string[]): readonly string[] {
    this.#answers.set(host, { addresses, atMs: performance.now() })
    return addresses
  }

  /** Servers often name one another by short names, such as `mongo-0.mongo`. */
  async #search(resolver: Resolver, host: string): Promise<string[]> {
    const domains = /\.svc\.|\.$/.test(host) ? [] : this.#searchDomains
    for (const domain of domains) {
      try {
        return await ask(resolver, `${host}.${domain}`)
      } catch (error) {
        if (!hasNoAddress(error)) throw error
      }
    }
    return ask(resolver, host)
  }
}

function hasNoAddress(error: unknown): boolean {
  return ['ENOTFOUND', 'ENODATA'].includes(codeOf(error))
}

async function ask(resolver: Resolver, name: string): Promise<string[]> {
  try {
    return await resolver.resolve4(name)
  } catch (error) {
    if (codeOf(error) !== 'ENODATA') throw error
    return resolver.resolve6(name)
  }
}

function systemSearchDomains(): string[] {
  const text = existsSync(RESOLV_CONF) ? readFileSync(RESOLV_CONF, 'utf8') : ''
  return /^search\s(.*)$/m.exec(text)?.[1]?.match(/\w\S*/g) ?? []
}
