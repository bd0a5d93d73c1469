import { writeFile } from 'node:fs/promises'
import { LAB_REGION } from '../../lib/base/model/lab-shape.ts'
import type { Network, SubnetAcl } from '../ec2/backend.ts'
import { run } from '../std/run.ts'
import { aclRuleset, type PodRoute } from './acl-ruleset.ts'

/** A zone of the lab's region and its one subnet. */
export interface LabZone {
  /** `us-east-1a` */
  readonly name: string
  /** `use1-az1` */
  readonly id: string
  readonly subnetId: string
  /** `10.0.1.0/24`; the router has its first address. */
  readonly cidr: string
  readonly gateway: string
}

export const REGION = LAB_REGION
export const VPC_ID = 'vpc-00000000000000001'
export const VPC_CIDR = '10.0.0.0/16'
export const ACCOUNT_ID = '000000000000'
/**
 * Address of the API server, the EC2 API and the registry. It is outside every zone's subnet, like
 * the address of EKS's managed control plane.
 */
export const CONTROL_PLANE_IP = '10.0.0.2'
export const CONTROL_PLANE_SUBNET = { subnetId: 'subnet-00000000000000000', cidr: '10.0.0.0/24' }
export const POD_CIDR = '10.1.0.0/16'
export const SERVICE_CIDR = '10.100.0.0/16'
export const DNS_SERVICE_IP = '10.100.0.10'

/** The zones with these names. The lab's AWS keeps its region, whatever the names are. */
export function labZones(named: readonly { readonly name: string }[]): LabZone[] {
  return named.map(({ name }, index) => ({
    name,
    id: `use1-az${index + 1}`,
    subnetId: `subnet-0000000000000000${index + 1}`,
    cidr: `10.0.${index + 1}.0/24`,
    gateway: `10.0.${index + 1}.1`,
  }))
}

const bridgeOf = (zone: LabZone) => `zone-${zone.id.at(-1)}`

/**
 * The lab's network, inside the daemon's own network namespace. It has a bridge for each zone, and
 * the namespace itself is the router between them. Machines are connected to their zone's bridge.
 */
export class Vpc implements Network {
  readonly #zones: readonly LabZone[]
  readonly #podRoutes = new Map<string, PodRoute>()
  #acls: readonly SubnetAcl[] | undefined
  #applying: Promise<void> = Promise.resolve()

  constructor(zones: readonly LabZone[]) {
    this.#zones = zones
  }

  /** Creates the bridges and turns the namespace into the router. */
  async create(): Promise<void> {
    await run`ip link set lo up`
    // Machines of one zone reach each other through the router, too. It must not redirect them to a
    // shorter way.
    await writeFile('/proc/sys/net/ipv4/conf/all/send_redirects', '0')
    await writeFile('/proc/sys/net/ipv4/conf/default/send_redirects', '0')
    await run`ip link add vpc0 type bridge`
    await run`ip addr add ${CONTROL_PLANE_IP}/24 dev vpc0`
    await run`ip link set vpc0 up`
    for (const zone of this.#zones) {
      const bridge = bridgeOf(zone)
      // A bridge without an address of its own takes one of its ports'. When that machine goes, the
      // others lose the router until their ARP entries expire.
      await run`ip link add ${bridge} address ${macOf(zone.gateway)} type bridge`
      await run`ip addr add ${zone.gateway}/24 dev ${bridge}`
      await run`ip link set ${bridge} up`
      // Packets from the control plane have its own address as their source, not that of the zone's
      // gateway.
      await run`ip route replace ${zone.cidr} dev ${bridge} src ${CONTROL_PLANE_IP}`
    }
    await writeFile('/proc/sys/net/ipv4/ip_forward', '1')
  }

  /**
   * Gives the network namespace `netns` an interface in the zone's subnet, and the router a route
   * to the machine's pods. The router has a fixed entry for the machine's hardware address, because
   * a VPC never reports that a host is unreachable: packets to a machine without power are lost in
   * silence.
   */
  async plug(netns: string, zone: LabZone, ip: string, podCidr: string): Promise<void> {
    const link = linkName(ip)
    await run`ip netns add ${netns}`
    const mac = macOf(ip)
    await run`ip link add ${link} type veth peer name eth0 address ${mac} netns ${netns}`
    await run`ip link set ${link} master ${bridgeOf(zone)} up`
    await run`ip neigh replace ${ip} lladdr ${mac} dev ${bridgeOf(zone)} nud permanent`
    await run`ip -n ${netns} link set lo up`
    await run`ip -n ${netns} addr add ${ip}/24 dev eth0 noprefixroute`
    await run`ip -n ${netns} link set eth0 up`
    await run`ip -n ${netns} route add default via ${zone.gateway} dev eth0 onlink`
    await run`ip route add ${podCidr} via ${ip} src ${CONTROL_PLANE_IP}`
    await run`nsenter --net=/run/netns/${netns} sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'`
    this.#podRoutes.set(netns, { ip, podCidr })
    await this.#apply()
  }

  async setAcls(acls: readonly SubnetAcl[]): Promise<void> {
    this.#acls = acls
    await this.#apply()
  }

  /** Applies the packet filter. Calls run one at a time, in their order. */
  async #apply(): Promise<void> {
    const before = this.#applying
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#applying = promise
    await before
    try {
      await this.#filter()
    } finally {
      resolve()
    }
  }

  /**
   * Sets the packet filter. Without ACLs nothing is filtered. The rules also name the machines'
   * pods.
   */
  async #filter(): Promise<void> {
    if (this.#acls === undefined) return
    const ruleset = aclRuleset({
      acls: this.#acls,
      subnets: this.#zones.map((zone) => ({
        subnetId: zone.subnetId,
        link: bridgeOf(zone),
        gateway: zone.gateway,
      })),
      controlPlaneSubnetId: CONTROL_PLANE_SUBNET.subnetId,
      podRoutes: [...this.#podRoutes.values()],
    })
    await run`nft -f - <<< ${ruleset}`
  }

  /** Cuts a machine's cable, or plugs it in again. */
  async setLink(ip: string, state: 'up' | 'down'): Promise<void> {
    await run`ip link set ${linkName(ip)} ${state}`
  }

  /** Removes everything that `plug` created. */
  async unplug(netns: string, podCidr: string): Promise<void> {
    await run`ip route del ${podCidr}`.catch(() => undefined)
    await run`ip netns del ${netns}`
    this.#podRoutes.delete(netns)
    await this.#apply()
  }
}

const macOf = (ip: string) =>
  ['02', '00', ...ip.split('.').map((byte) => Number(byte).toString(16).padStart(2, '0'))].join(':')

/** An interface name has 15 characters at most. */
const linkName = (ip: string) => `m${ip.split('.').slice(2).join('-')}`
