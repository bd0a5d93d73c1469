/**
 * Interfaces of the machines, volumes and network that the EC2 API controls. The API keeps the
 * state machines (pending … terminated, attaching … detached), and the implementations of these
 * interfaces do the work.
 */

/** The properties of a machine. They never change. */
export interface MachineSpec {
  readonly instanceId: string
  readonly zone: string
  readonly subnetId: string
  readonly privateIp: string
  /** `ip-10-0-1-10.ec2.internal` */
  readonly privateDnsName: string
  readonly instanceType: string
  readonly imageId: string
  /** Decoded user data, run by the machine at its first boot. */
  readonly userData: string
}

export interface Machines {
  /** Creates the machine's disks and network and powers it on; resolves when its init runs. */
  launch(spec: MachineSpec): Promise<void>
  /** Powers a stopped machine on again, on its old root disk. Volumes are plugged in before. */
  powerOn(
    instanceId: string,
    boot: { readonly hasInternet: boolean; readonly isReboot: boolean },
  ): Promise<void>
  /** Shuts down the OS: services get SIGTERM. Resolves when the machine is off. */
  shutDown(instanceId: string): Promise<void>
  /**
   * Cuts the power, so that no unsynced data reaches a volume. Resolves when the machine is off, at
   * once if it already is. Can be called during a `shutDown`.
   */
  powerOff(instanceId: string): Promise<void>
  /** Removes a machine that is off, its root disk and its network interface. */
  destroy(instanceId: string): Promise<void>
}

/** A rule of a network ACL; the first one that a packet matches decides. */
export interface AclRule {
  readonly action: 'allow' | 'deny'
  /** The protocol's number; `-1` is every protocol. */
  readonly protocol: string
  /**
   * The addresses of the other side: a packet's source on its way in, its destination on its way
   * out.
   */
  readonly cidr: string
  /** Destination ports, in both directions; undefined means every port. */
  readonly ports: { readonly from: number; readonly to: number } | undefined
  /** -1 means every type, or every code. */
  readonly icmp: { readonly type: number; readonly code: number } | undefined
}

/**
 * The rules for packets that enter and leave a subnet, in the order in which they are tried.
 * Packets that match no rule are dropped.
 */
export interface SubnetAcl {
  readonly subnetId: string
  readonly ingress: readonly AclRule[]
  readonly egress: readonly AclRule[]
}

export interface Network {
  /**
   * Replaces all rules for packets between subnets. Resolves when the new rules are in effect. The
   * rules keep no state: they also apply to established connections, which hang if they are cut.
   */
  setAcls(acls: readonly SubnetAcl[]): Promise<void>
}

/** A disk to be copied, and the snapshot that the copy is to be. */
export interface Capture {
  readonly volumeId: string
  readonly snapshotId: string
}

/**
 * Sizes of a snapshot in bytes, counted in whole blocks: all its data, and the data that no earlier
 * snapshot contains.
 */
export interface SnapshotSize {
  readonly fullBytes: number
  readonly newBytes: number
}

/** The requests to a disk that have to wait. */
export interface HeldIo {
  readonly reads: boolean
  readonly writes: boolean
}

export const NOTHING_HELD: HeldIo = { reads: false, writes: false }

export interface BlockStore {
  /** Makes a volume's disk: zeroes, or the content of a snapshot. */
  create(volumeId: string, sizeGiB: number, fromSnapshotId?: string): Promise<void>
  remove(volumeId: string): Promise<void>
  /** Grows a volume's disk, but not the file system on it. */
  grow(volumeId: string, sizeGiB: number): Promise<void>
  /**
   * Copies disks, all as they are at one instant before this resolves, even while they are written
   * to. A copied file system looks as after a power cut.
   */
  capture(disks: readonly Capture[]): Promise<void>
  /** Keeps a captured disk. Blocks that are the same in `parentId` are stored only once. */
  keep(snapshotId: string, parentId: string | undefined): Promise<SnapshotSize>
  /**
   * Removes a snapshot that is captured or kept. Blocks that it shares with other snapshots stay.
   */
  removeSnapshot(snapshotId: string): Promise<void>
  /**
   * Makes the disk appear as `device` in the machine's own /dev. If the machine is off or not yet
   * launched, the disk appears when it is powered on. The disk stays plugged in when the machine is
   * powered off and on again.
   */
  plug(volumeId: string, instanceId: string, device: string): Promise<void>
  /**
   * Stops requests to a plugged disk, or lets them continue. They all continue when its machine
   * goes off, or when the disk is unplugged.
   */
  hold(volumeId: string, held: HeldIo): Promise<void>
  /**
   * Takes the device away. If something on the machine has it mounted or open, the answer is `busy`
   * and nothing changes. With `force`, its file system is shut down first, so that every later
   * access is an I/O error.
   */
  unplug(
    volumeId: string,
    instanceId: string,
    options: { force: boolean },
  ): Promise<'done' | 'busy'>
}
