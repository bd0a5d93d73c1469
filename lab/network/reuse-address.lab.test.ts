import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ensureArtifacts } from '../artifacts/ensure-artifacts.ts'

const NETWORK = JSON.stringify({
  cniVersion: '0.4.0',
  name: 'zonefall',
  type: 'bridge',
  bridge: 'cni0',
  isGateway: true,
  ipam: { type: 'reuse-address', ranges: [[{ subnet: '10.1.1.0/24' }]] },
})

/** Prints the address and the hardware address of each pod that is added. */
const SCRIPT = `
mount -t tmpfs tmpfs /run
install -D "$2" /run/cni/reuse-address
cp "$1"/{bridge,host-local} /run/cni
mount -t tmpfs tmpfs /var/lib
cni() {
  CNI_COMMAND=$1 CNI_CONTAINERID=id-$2 CNI_NETNS=/run/netns/$2 CNI_IFNAME=eth0 CNI_PATH=/run/cni \\
    CNI_ARGS="IgnoreUnknown=1;K8S_POD_NAMESPACE=shop;K8S_POD_NAME=db-0" /run/cni/bridge <<< '${NETWORK}' > /dev/null
}
add() {
  ip netns add $1 && cni ADD $1
  ip -n $1 -json address show eth0
}
add first && cni DEL first
add soon && cni DEL soon
sed -i 's/ .*/ 0/' /var/lib/cni/released/shop/db-0
add later
`

test('a pod gets its old address after the rest, and the hardware address that its node remembers', async () => {
  const { nodeRootfs } = await ensureArtifacts({ only: ['node-rootfs'] })
  const plugins = [join(nodeRootfs, 'usr/lib/cni'), join(import.meta.dirname, 'reuse-address.sh')]
  const bash = ['bash', '-ec', SCRIPT, 'bash', ...plugins]
  const [first, soon, later] = execFileSync('unshare', ['--net', '--mount', ...bash], {
    encoding: 'utf8',
  })
    .trim()
    .split('\n')
    .map((line) => {
      const [{ address, addr_info: addresses }] = JSON.parse(line)
      return { ip: addresses[0].local, mac: address }
    })
  expect([first?.ip, soon?.ip]).toEqual(['10.1.1.2', '10.1.1.3'])
  expect(soon?.mac).not.toBe(first?.mac)
  expect(later).toEqual(soon)
}, 120_000)
