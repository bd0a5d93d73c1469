import { isIP, SocketAddress } from 'node:net'

/**
 * The IP address in a word, which may have a name and a slash before it or a port behind it. The
 * result has a form that can be compared: Java writes `fd00:0:0:0:0:0:0:5`, but Kubernetes writes
 * `fd00::5`.
 *
 * @returns undefined if the word holds none
 */
export function ipAddressIn(word: string): string | undefined {
  const bare = word.slice(word.lastIndexOf('/') + 1)
  const [, bracketed] = /^\[(.+)\](?::\d+)?$/.exec(bare) ?? []
  const withoutPort = isIP(bare) === 0 ? bare.replace(/[:#]\d+$/, '') : bare
  const [address = ''] = (bracketed ?? withoutPort).split('%')
  if (isIP(address) !== 6) return isIP(address) === 0 ? undefined : address
  return new SocketAddress({ address, family: 'ipv6' }).address
}
