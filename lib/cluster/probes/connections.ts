import type { Cluster } from '../kube/client/cluster.ts'
import { probeInPod } from '../kube/streams/exec.ts'
import { ipAddressIn } from '../../base/std/ip-address.ts'

/** A TCP connection as the kernel of one side knows it; half-open ones count too. */
export interface Connection {
  readonly localPort: number
  /** As Kubernetes writes it: `10.1.0.7`, `fd00::7`. */
  readonly address: string
  readonly port: number
  /** Whether the other side has answered. */
  readonly isOpen: boolean
}

/** States in the kernel's tables (include/net/tcp_states.h). */
const ESTABLISHED = 0x01
const LISTEN = 0x0a

/**
 * All TCP connections of a pod, from its own kernel's tables. This needs only `cat` in the
 * container, and works even before the database answers.
 *
 * @returns undefined when the container can't tell now: it has no `cat`, or isn't running
 */
export async function readConnections(
  cluster: Cluster,
  { namespace, name, container }: { namespace: string; name: string; container: string },
): Promise<Connection[] | undefined> {
  try {
    const { stdout } = await probeInPod(cluster, {
      namespace,
      pod: name,
      container,
      // Without IPv6 the second table is missing, and `cat` reports that after it has printed the
      // first.
      command: ['cat', '/proc/net/tcp', '/proc/net/tcp6'],
    })
    return stdout === '' ? undefined : parseConnections(stdout)
  } catch {
    return undefined
  }
}

/** The connections in the text of `/proc/net/tcp` and `/proc/net/tcp6`. */
export function parseConnections(text: string): Connection[] {
  return [...text.matchAll(LINE)].flatMap(
    ([, localPort = '', address = '', port = '', code = '']) => {
      const state = Number.parseInt(code, 16)
      if (state === LISTEN) return []
      return [
        {
          localPort: Number.parseInt(localPort, 16),
          address: addressOf(address),
          port: Number.parseInt(port, 16),
          isOpen: state === ESTABLISHED,
        },
      ]
    },
  )
}

/** `  0: 0100007F:1F90 0A00010A:2352 01 …`: local and remote address, and the state. */
const LINE = /^\s*\d+: [0-9A-F]+:([0-9A-F]{4}) ([0-9A-F]+):([0-9A-F]{4}) ([0-9A-F]{2}) /gm

/** The table has addresses as words in the machine's own byte order, which is little-endian. */
function addressOf(hex: string): string {
  const bytes = (hex.match(/.{8}/g) ?? []).flatMap((word) =>
    [...Buffer.from(word, 'hex')].reverse(),
  )
  const isMapped = bytes.slice(0, 10).every((byte) => byte === 0) && bytes[10] === 0xff
  if (bytes.length === 4 || isMapped) return bytes.slice(-4).join('.')
  const words = (Buffer.from(bytes).toString('hex').match(/.{4}/g) ?? []).join(':')
  return ipAddressIn(words) ?? words
}
