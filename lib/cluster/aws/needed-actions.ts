/** How `zonefall doctor` finds out whether an action is allowed. */
export type ActionCheck =
  /** EC2 judges it with DryRun and does nothing. */
  | 'dry-run'
  /** It only reads, so it is called. */
  | 'call'
  /** It can't be tried: there is no DryRun, or nothing yet to try it on. */
  | 'none'

/** An action that a run must be allowed to do in an AWS account. */
export interface NeededAction {
  /** As in IAM: `ec2:StopInstances`. */
  readonly action: `${string}:${string}`
  readonly check: ActionCheck
  /** The task that is impossible without it; completes "so a run can't …". */
  readonly purpose: string
}

const ec2 = (name: string, purpose: string, check: ActionCheck = 'dry-run'): NeededAction => ({
  action: `ec2:${name}`,
  check,
  purpose,
})

/** Mostly called by EC2 for the caller. Without the right, EC2 accepts a call and fails later. */
const kms = (name: string, purpose: string): NeededAction => ({
  action: `kms:${name}`,
  check: 'none',
  purpose,
})

const TIMER = 'have AWS end its faults if it dies'
const VOLUMES = 'stop or delay the reads and writes of a volume'

/**
 * All actions of AWS that the harness uses. `manifests/access/iam-policy.json` allows exactly
 * these, limited to the cluster and to the things that a run makes. A test compares this list with
 * that policy and with the calls in the sources. STS lets everybody ask who they are.
 */
export const NEEDED_ACTIONS: readonly NeededAction[] = [
  ec2('DescribeInstances', 'see what state its nodes are in'),
  ec2('DescribeInstanceTypes', 'see which nodes lose data when they stop'),
  ec2('DescribeVolumes', 'see volumes come and go'),
  ec2('DescribeSnapshots', 'see that none is left'),
  ec2('DescribeNetworkAcls', 'see which network ACL a subnet has'),
  ec2('DescribeNetworkInterfaces', 'see what else is in a subnet before it cuts it off'),
  ec2('StopInstances', 'cut the power of a zone'),
  ec2('StartInstances', 'bring stopped nodes back'),
  ec2('RebootInstances', 'reboot a node'),
  ec2('TerminateInstances', 'terminate a node'),
  ec2('CreateTags', 'tag what it creates, to find it again'),
  ec2('CreateNetworkAcl', 'cut a zone off'),
  ec2('ReplaceNetworkAclAssociation', 'cut a zone off and connect it again'),
  ec2('DeleteNetworkAcl', 'delete the network ACL that it made', 'none'),
  ec2('DetachVolume', 'take a volume away from under its database', 'none'),
  ec2('DeleteVolume', 'delete volumes that outlive their claims', 'none'),
  ...['CreateSnapshot', 'CreateVolume', 'DeleteSnapshot'].map((name) =>
    ec2(name, 'restore a volume from a snapshot', 'none'),
  ),
  {
    action: 'autoscaling:DescribeAutoScalingGroups',
    check: 'call',
    purpose: 'see what replaces nodes',
  },
  ...['SuspendProcesses', 'ResumeProcesses', 'SetInstanceHealth'].map((name): NeededAction => ({
    action: `autoscaling:${name}`,
    check: 'none',
    purpose: 'keep a group from replacing the nodes that it takes down',
  })),
  kms('DescribeKey', 'see whether AWS manages the KMS key of a disk'),
  kms('CreateGrant', 'start nodes again whose disks have a KMS key of yours'),
  ...['CreateSchedule', 'UpdateSchedule', 'DeleteSchedule'].map((name): NeededAction => ({
    action: `scheduler:${name}`,
    check: 'none',
    purpose: TIMER,
  })),
  ...[
    'CreateExperimentTemplate',
    'DeleteExperimentTemplate',
    'StartExperiment',
    'StopExperiment',
    'TagResource',
  ].map((name): NeededAction => ({ action: `fis:${name}`, check: 'none', purpose: VOLUMES })),
  ...['ListExperiments', 'ListExperimentTemplates'].map((name): NeededAction => ({
    action: `fis:${name}`,
    check: 'call',
    purpose: 'find the experiments that it has to stop',
  })),
  // Only a run with this fault reads, because the roles of earlier releases serve all other runs.
  ...['GetManagedResource', 'StartZonalShift', 'CancelZonalShift'].map((name): NeededAction => ({
    action: `arc-zonal-shift:${name}`,
    check: 'none',
    purpose: 'shift the cluster away from a zone',
  })),
  // AWS requires this for a schedule or an experiment with a role.
  { action: 'iam:PassRole', check: 'none', purpose: `${TIMER}, or ${VOLUMES}` },
  ...['GetRole', 'SimulatePrincipalPolicy'].map((name): NeededAction => ({
    action: `iam:${name}`,
    check: 'call',
    purpose: 'check these roles',
  })),
  ...['DescribeCluster', 'ListNodegroups', 'DescribeNodegroup'].map((name): NeededAction => ({
    action: `eks:${name}`,
    check: 'call',
    purpose: "know the cluster's node groups",
  })),
  ...['ListFargateProfiles', 'DescribeFargateProfile'].map((name): NeededAction => ({
    action: `eks:${name}`,
    check: 'call',
    purpose: 'know whether Fargate would take its pods',
  })),
]

/** Source: EBS user guide, "How Amazon EBS encryption works", on the permissions of a caller. */
const KEY_ACTIONS = [
  'CreateGrant',
  'Decrypt',
  'DescribeKey',
  'GenerateDataKeyWithoutPlaintext',
  'ReEncryptFrom',
  'ReEncryptTo',
] as const

/**
 * All actions of AWS that a migration uses, without those of EKS.
 * `manifests/access/iam-policy-migrate.json` allows exactly these. A migration only reads what
 * existed before it, and can delete only what it made itself.
 */
export const MIGRATION_ACTIONS: readonly NeededAction[] = [
  ec2('DescribeInstances', 'find the legacy machines', 'call'),
  ec2('DescribeVolumes', 'find their volumes', 'call'),
  ec2('DescribeSnapshots', 'see the snapshots get ready', 'call'),
  ec2('CreateSnapshots', 'copy the volumes', 'none'),
  ec2('CreateVolume', 'make volumes from the copies', 'none'),
  ec2('CreateTags', 'tag what it creates, to find it again, and what pods were given', 'none'),
  ec2('DeleteSnapshot', 'delete the snapshots that it made', 'none'),
  ...KEY_ACTIONS.map((name) => kms(name, 'make volumes from copies that have a KMS key of yours')),
  ec2('DeleteVolume', 'delete the volumes that it made', 'none'),
]
