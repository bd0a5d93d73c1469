import { BlockList, isIP } from 'node:net'

/**
 * The proxy for a server, from the environment, by kubectl's rules. The server's scheme decides
 * between HTTPS_PROXY and HTTP_PROXY, in upper or lower case. NO_PROXY lists servers without a
 * proxy. This machine itself is never reached by a proxy.
 */
export function envProxy(server: string, env: NodeJS.ProcessEnv): string | undefined {
  const { protocol, hostname, port } = new URL(server)
  const name = protocol === 'https:' ? 'https_proxy' : 'http_proxy'
  const proxy = env[name.toUpperCase()] || env[name] || undefined
  if (proxy === undefined) return undefined
  const host = hostname.replace(/^\[(.*)\]$/, '$1')
  const noProxy = env['NO_PROXY'] || env['no_proxy'] || ''
  if (isLoopback(host) || isListed(noProxy, host, port || (protocol === 'https:' ? '443' : '80'))) {
    return undefined
  }
  // A proxy without a scheme is allowed, as in curl and Go: `proxy.example.com:3128`.
  return proxy.includes('://') ? proxy : `http://${proxy}`
}

/** Whether a host, a name or an address, is this machine itself. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d+){3}$/.test(host)
}

/**
 * Whether a server is in the list of NO_PROXY. It may have `*`, `example.com` with its subdomains,
 * `.example.com`, `10.0.0.0/8`, `10.0.0.1` and `host:443`.
 */
function isListed(list: string, host: string, port: string): boolean {
  return list
    .split(/[\s,]+/)
    .filter((item) => item !== '')
    .some((item) => {
      if (item === '*') return true
      const [, address = '', prefix] = /^(.+)\/(\d+)$/.exec(item) ?? []
      if (prefix !== undefined) return isInside(host, address, Number(prefix))
      const [, name = item, onlyPort] = /^([^:]+):(\d+)$/.exec(item) ?? []
      if (onlyPort !== undefined && onlyPort !== port) return false
      const suffix = name.toLowerCase().replace(/^\*?\./, '')
      return host === suffix || (isIP(host) === 0 && host.endsWith(`.${suffix}`))
    })
}

function isInside(host: string, network: string, prefix: number): boolean {
  const family = isIP(network)
  if (family === 0 || isIP(host) !== family || prefix > (family === 4 ? 32 : 128)) return false
  const block = new BlockList()
  const type = family === 4 ? 'ipv4' : 'ipv6'
  block.addSubnet(network, prefix, type)
  return block.check(host, type)
}
