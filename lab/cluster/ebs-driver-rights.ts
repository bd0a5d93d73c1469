import { parsePolicy, type Policy } from '../iam/policy.ts'

/** The access key of the EBS driver's controller. */
export const EBS_DRIVER_CREDENTIALS = {
  accessKeyId: 'AKIAZONEFALLLAB00002',
  secretAccessKey: 'zonefall-lab-ebs-driver',
} as const

const MANAGED = 'ebs.csi.aws.com/cluster'
const CLAIM_NAME = 'kubernetes.io/created-for/pvc/name'

const ASKS_FOR_MANAGED = { StringEquals: { [`aws:RequestTag/${MANAGED}`]: 'true' } }
const IS_MANAGED = { StringEquals: { [`ec2:ResourceTag/${MANAGED}`]: 'true' } }
const IS_OF_A_CLAIM = { StringLike: { [`ec2:ResourceTag/${CLAIM_NAME}`]: '*' } }
const USE = ['AttachVolume', 'DetachVolume', 'ModifyVolume', 'DeleteVolume']

const allow = (actions: readonly string[], resource: string, condition: object = {}): object => ({
  Effect: 'Allow',
  Action: actions.map((action) => `ec2:${action}`),
  Resource: resource === '*' ? resource : `arn:aws:ec2:*:*:${resource}`,
  Condition: condition,
})

/**
 * What AWS's managed policy AmazonEBSCSIDriverPolicyV2 allows of the calls that the lab has. A test
 * compares it with the policy in the driver's source.
 */
const MANAGED_POLICY = [
  allow(
    [
      'AvailabilityZones',
      'Instances',
      'InstanceTypes',
      'Snapshots',
      'Volumes',
      'VolumesModifications',
      'VolumeStatus',
    ].map((what) => `Describe${what}`),
    '*',
  ),
  allow(['AttachVolume', 'DetachVolume'], 'instance/*'),
  allow(['CreateVolume', 'CopyVolumes'], 'volume/*', ASKS_FOR_MANAGED),
  allow(['CreateSnapshot'], 'snapshot/*', ASKS_FOR_MANAGED),
  allow(['CreateVolume', 'DeleteSnapshot'], 'snapshot/*', IS_MANAGED),
  allow(['CreateSnapshot'], 'volume/*', IS_MANAGED),
  ...[IS_MANAGED, IS_OF_A_CLAIM].flatMap((condition) => [
    allow(USE, 'volume/*', condition),
    allow(['CopyVolumes'], 'volume/vol-*', condition),
  ]),
  ...['volume/*', 'snapshot/*'].map((resource) =>
    allow(['CreateTags'], resource, {
      StringEquals: { 'ec2:CreateAction': ['CreateVolume', 'CreateSnapshot', 'CopyVolumes'] },
    }),
  ),
  allow(['CreateTags', 'DeleteTags'], 'volume/*', {
    ...IS_MANAGED,
    Null: { 'aws:TagKeys': 'false' },
    'ForAllValues:StringNotEquals': { 'aws:TagKeys': [MANAGED, `${MANAGED}-name`, CLAIM_NAME] },
  }),
]

/** Whoever names a KMS key in a StorageClass on EKS must also give the driver this right. */
const USE_OF_KEYS = { Effect: 'Allow', Action: 'kms:CreateGrant', Resource: '*' }

/** The rights of the EBS driver's controller, as on EKS. */
export const EBS_DRIVER_POLICY: Policy = parsePolicy(
  JSON.stringify({ Version: '2012-10-17', Statement: [...MANAGED_POLICY, USE_OF_KEYS] }),
)
