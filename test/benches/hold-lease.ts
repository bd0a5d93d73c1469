import { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import { RunLease } from '../../lib/runner/run/run-lease.ts'

/**
 * Holds the Lease of a cluster in its own process, until it is killed or the Lease is lost.
 * Arguments: kubeconfig, context. Prints `taken`, and later why the Lease was lost.
 */
const [kubeconfig = '', context = ''] = process.argv.slice(2)
const lease = new RunLease(await Cluster.connect({ kubeconfig, context }))
const { promise: lost, resolve } = Promise.withResolvers<Error>()
// The timer for renewals doesn't keep a process alive.
const alive = setInterval(() => undefined, 60_000)
await lease.take('run a', resolve)
console.log('taken')
console.log((await lost).message)
clearInterval(alive)
