import { connect } from 'node:net'
import { createInterface } from 'node:readline'
import { Cluster } from '../client/cluster.ts'
import { addNode, type TestApiServer } from './api-server.ts'

/** Has the path of the socket on which `test/api-servers.ts` lends its servers. */
export const POOL_VARIABLE = 'TEST_API_SERVERS'

export type Loan = Pick<TestApiServer, 'kubeconfig' | 'context' | 'authority' | 'etcdUrl'>

/**
 * An empty API server that no other test uses meanwhile. It saves a start, which takes seconds. A test
 * that leaves processes or watches running, or that needs a new cluster's UID, starts its own.
 *
 * @param zones each gets a node, such as `node-a`
 */
export async function borrowApiServer(zones: readonly string[] = []): Promise<TestApiServer> {
  const socket = connect(process.env[POOL_VARIABLE] ?? '')
  for await (const line of createInterface(socket)) {
    const loan: Loan = JSON.parse(line)
    const cluster = await Cluster.connect(loan)
    for (const zone of zones) await addNode(cluster, `node-${zone}`, zone)
    return {
      ...loan,
      cluster,
      addNode: (name, zone) => addNode(cluster, name, zone),
      [Symbol.asyncDispose]: async () => void socket.destroy(),
    }
  }
  throw new Error("No API server could be started. The reason is in vitest's output.")
}
