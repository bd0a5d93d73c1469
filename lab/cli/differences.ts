import { type Timers, TIMERS } from '../cluster/timers.ts'

const NETWORK_POLICY =
  "NetworkPolicies are enforced by kube-router's firewall (--network-policy): what they deny is refused at once, where the VPC CNI of EKS drops it."

const KIND =
  'Without --unkind, faults act within a second, most images are on the machines from the start, and nodes have no graceful shutdown.'
const UNKIND =
  "Faults of EC2 act 5 to 8 s after the API's answer (--unkind); the delay on AWS has not been measured."

/** The differences between the lab and EKS, one sentence each. Every report shows them. */
export const DIFFERENCES: readonly string[] = [
  'Machines are sets of namespaces on one host and share its kernel, cores and page cache; a t3.medium here is not throttled by CPU credits.',
  'The node side of the EBS CSI driver runs as a service of the machine, not as a DaemonSet.',
  'Images come from a registry of the lab; what stands behind each name is in the list of images.',
  "Volumes are ext4 on loop devices: no throughput limits, and a volume's encryption is recorded but not done.",
  "The network between machines has no limits either: how long copies take is a matter of this machine's disk and processors.",
  'Pods have addresses of their own range per machine, routed by the VPC, where EKS gives them addresses of the subnet.',
  'The kubelet reports changes of its node within 1 s, not 10 s, so that volumes are mounted sooner than on EKS; leases, grace periods and evictions keep their times.',
  'There is no metadata service and no DNS resolver of the VPC; names outside the cluster do not resolve.',
  "A power cut loses what was not synced to EBS volumes; the machine's root disk and emptyDirs keep it.",
]

/** The differences of one lab, which depend on the options of `lab up`. */
export function differencesOf(lab: {
  readonly timers: Timers
  readonly unkind: boolean
  readonly networkPolicy: boolean | undefined
}): string[] {
  const { difference } = TIMERS[lab.timers]
  return [
    ...DIFFERENCES,
    lab.unkind ? UNKIND : KIND,
    ...(difference === undefined ? [] : [difference]),
    ...(lab.networkPolicy ? [NETWORK_POLICY] : []),
  ]
}
