import { hostname } from 'node:os'
import { onTestFinished } from 'vitest'
import type { Address } from '../../../../base/model/driver.ts'
import { freeAddress, LabImage } from '../../../../traffic/driver/testing/lab-image.ts'

export interface RealNode {
  readonly image: LabImage
  readonly address: Address
  /** The port for `nodetool`. */
  readonly jmxPort: number
  /** Kills it, and starts it on the same files. */
  readonly crash: () => Promise<void>
}

/**
 * Starts one node of the lab's image on loopback, until the test ends.
 *
 * @param variables those of its container
 * @param prepare changes its files before the start
 */
export async function startNode(
  version: string,
  variables: Readonly<Record<string, string>> = {},
  prepare?: (image: LabImage) => Promise<unknown>,
): Promise<RealNode> {
  const image = await LabImage.unpack(`cassandra-${version}`)
  onTestFinished(() => image.remove())
  return serveNode(image, variables, prepare)
}

/** Like `startNode`, from an image that the caller removes. */
export async function serveNode(
  image: LabImage,
  variables: Readonly<Record<string, string>> = {},
  prepare?: (image: LabImage) => Promise<unknown>,
): Promise<RealNode> {
  const [address, storage, jmx] = await Promise.all([freeAddress(), freeAddress(), freeAddress()])
  const ports = [
    `-Dcassandra.native_transport_port=${address.port}`,
    `-Dcassandra.storage_port=${storage.port}`,
    `-Dcassandra.jmx.local.port=${jmx.port}`,
  ]
  await image.write('etc/hosts', `127.0.0.1 localhost ${hostname()}\n`)
  await image.run('chmod', 'a+rX', '/', '/etc/hosts')
  await prepare?.(image)
  // Without `--pdeathsig`, the change of user would let the server outlive the test.
  const user = 'setpriv --reuid=999 --regid=999 --clear-groups --pdeathsig=keep'.split(' ')
  const env = Object.entries({
    CASSANDRA_LISTEN_ADDRESS: address.host,
    CASSANDRA_RPC_ADDRESS: address.host,
    ...variables,
  }).map(([name, value]) => `${name}=${value}`)
  const crash = async (): Promise<void> => {
    await image.kill()
    await image.serve(address, ...user, 'env', ...env, 'docker-entrypoint.sh', ...ports)
  }
  await crash()
  return { image, address, jmxPort: jmx.port, crash }
}
