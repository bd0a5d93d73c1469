import type { Cluster } from '../kube/client/cluster.ts'
import { probeInPod } from '../kube/streams/exec.ts'
import { ipAddressIn } from '../../base/std/ip-address.ts'

/** The place from which a name is resolved. */
export interface Vantage {
  readonly namespace: string
  readonly pod: string
  readonly container: string
  readonly node: string
}

export interface DnsAnswer {
  readonly node: string
  readonly pod: string
  /** Sorted; empty when the name is unknown there. */
  readonly addresses: readonly string[]
}

/** Commands in images that resolve a name; the first one that exists is used. */
const RESOLVERS: readonly ((name: string) => readonly string[])[] = [
  (name) => ['getent', 'ahosts', name],
  (name) => ['getent', 'hosts', name],
  (name) => ['nslookup', name],
]

/** Exit codes with which container runtimes and shells report a missing command. */
const NO_SUCH_COMMAND = new Set([126, 127])

/**
 * Resolves a name inside a pod, and so through the same resolver, node and network as a client
 * there.
 *
 * @returns undefined if the image has no command for it
 */
export async function resolveIn(
  cluster: Cluster,
  { namespace, pod, container, node }: Vantage,
  name: string,
): Promise<DnsAnswer | undefined> {
  for (const command of RESOLVERS) {
    try {
      const { stdout, exitCode } = await probeInPod(cluster, {
        namespace,
        pod,
        container,
        command: command(name),
      })
      if (NO_SUCH_COMMAND.has(exitCode)) continue
      return { node, pod, addresses: exitCode === 0 ? parseAddresses(stdout) : [] }
    } catch (error) {
      // If a runtime can't find the command, it may refuse the call instead of returning an exit
      // code.
      if (!/not found|no such file|could not be run/i.test(String(error))) throw error
    }
  }
  return undefined
}

/** The addresses in the output of getent or nslookup, without those of the name server itself. */
export function parseAddresses(output: string): string[] {
  const server = output.search(/^Server:/m)
  // nslookup names the server first, then a blank line, then its answer.
  const answer = server >= 0 ? output.slice(output.indexOf('\n\n', server) + 2) : output
  return [...new Set(answer.split(/\s+/).flatMap((word) => ipAddressIn(word) ?? []))].toSorted()
}
