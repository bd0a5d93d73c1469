import { randomUUID } from 'node:crypto'
import type { CreateVolumeCommandInput, Snapshot, Volume } from '@aws-sdk/client-ec2'
import { PreflightError } from '../../base/model/errors.ts'
import { poll, until } from '../../base/std/poll.ts'
import { driverTags } from './driver-tags.ts'
import { type Ec2, isAwsError } from './ec2.ts'
import { untilSettled } from './settled.ts'
import { awsTags, tagOf, TOKEN_TAG } from './tags.ts'

/**
 * Tag with the volume that a copy was made from. AWS itself forgets this once the original is gone.
 */
export const SOURCE_TAG = 'zonefall.io/copy-of'
/**
 * Tag with the StatefulSet that a copy was given to. It stays as long as the copy exists, because
 * the StatefulSet's pods may have written to the copy since.
 */
export const GIVEN_TAG = 'zonefall.io/given-to'

/**
 * The token of what a migration makes before its drain. It differs from the migration's own, so that
 * no release takes such a snapshot for the pods' data. No --id has a dot.
 */
export const preparationToken = (token: string): string => `${token}${PREPARED}`
export const isPreparation = (token = ''): boolean => token.endsWith(PREPARED)
const PREPARED = '.prepared'

/** A disk, and the instance that it is attached to. */
export interface DiskOfInstance {
  /** Without it, a snapshot needs no permission for an instance. */
  readonly instanceId?: string
  readonly volumeId: string
  /** Tags for its snapshot. */
  readonly tags?: Readonly<Record<string, string>> | undefined
}

/**
 * Begins a snapshot of one data volume as it is at this moment, without the instance's other
 * volumes. The volume's data is not changed. `token` becomes a tag, by which the snapshot is found
 * again: a second call with the same token begins none.
 */
export async function beginSnapshot(ec2: Ec2, disk: DiskOfInstance, token: string): Promise<void> {
  if (!(await snapshotOf(ec2, disk.volumeId, token))) await requestSnapshot(ec2, disk, token)
}

/** Whether EC2 denies that snapshot in a dry run. Any other answer leaves it to the real call. */
export function isSnapshotDenied(ec2: Ec2, disk: DiskOfInstance, token: string): Promise<boolean> {
  return isDenied(sendSnapshotRequest(ec2, disk, token, { DryRun: true }))
}

/** Whether EC2 answers a dry run with a denial. */
export function isDenied(dryRun: Promise<unknown>): Promise<boolean> {
  return dryRun.then(
    () => false,
    (error: unknown) => isAwsError(error, 'UnauthorizedOperation'),
  )
}

/** EC2's refusals while another snapshot of the volume is too recent, or still pending. */
const BUSY = ['SnapshotCreationPerVolumeRateExceeded', 'ConcurrentSnapshotLimitExceeded']

/** Begins a new snapshot as soon as EC2 allows one, and returns its id. */
export function requestSnapshot(ec2: Ec2, disk: DiskOfInstance, token: string): Promise<string> {
  return poll(
    {
      what: `EC2 to allow a snapshot of ${disk.volumeId}`,
      budget: 'snapshotCompleted',
      intervalMs: 2000,
    },
    async () => {
      try {
        return { done: true, value: await sendSnapshotRequest(ec2, disk, token) }
      } catch (error) {
        if (!isAwsError(error, ...BUSY)) throw error
        return { done: false, seen: error }
      }
    },
  )
}

async function sendSnapshotRequest(
  ec2: Ec2,
  { instanceId, volumeId, tags }: DiskOfInstance,
  token: string,
  options: { readonly DryRun?: true } = {},
): Promise<string> {
  const { client, sdk } = ec2
  const Tags = awsTags({ ...tags, [TOKEN_TAG]: token, [SOURCE_TAG]: volumeId })
  const TagSpecifications = [{ ResourceType: 'snapshot' as const, Tags }]
  if (instanceId === undefined) {
    const request = { ...options, VolumeId: volumeId, TagSpecifications }
    return (await client.send(new sdk.CreateSnapshotCommand(request))).SnapshotId ?? ''
  }
  const [instance] = await ec2.listInstances([instanceId])
  const others = (instance?.BlockDeviceMappings ?? [])
    .filter(({ DeviceName }) => DeviceName !== instance?.RootDeviceName)
    .flatMap(({ Ebs }) => Ebs?.VolumeId ?? [])
    .filter((id) => id !== volumeId)
  const { Snapshots = [] } = await client.send(
    new sdk.CreateSnapshotsCommand({
      ...options,
      Description: `Copy of ${volumeId} of ${instanceId} for a StatefulSet`,
      InstanceSpecification: {
        InstanceId: instanceId,
        ExcludeBootVolume: true,
        ...(others.length === 0 ? {} : { ExcludeDataVolumeIds: others }),
      },
      TagSpecifications,
    }),
  )
  return Snapshots[0]?.SnapshotId ?? ''
}

/**
 * Waits until a snapshot of `beginSnapshot` is completed; `told` receives its progress.
 *
 * @throws Error when it failed, WaitTimeoutError
 */
export async function awaitSnapshot(
  ec2: Ec2,
  volumeId: string,
  token: string,
  told: (progress: string) => void = () => undefined,
): Promise<Snapshot> {
  return poll(
    { what: `the snapshot of ${volumeId}`, budget: 'snapshotCompleted', intervalMs: 1000 },
    async () => {
      const found = await snapshotOf(ec2, volumeId, token)
      const progress = found?.Progress ?? 'not listed yet'
      told(progress)
      if (found?.State === 'completed') return { done: true, value: found }
      if (found?.State === 'error') {
        throw new Error(`Snapshot ${found.SnapshotId} failed: ${found.StateMessage ?? '?'}`)
      }
      return { done: false, seen: progress }
    },
  )
}

/** The properties of a volume's copy. */
export interface CopyShape {
  readonly zone: string
  readonly type: string
  readonly iops?: number
  readonly throughputMiBps?: number
  readonly tags: Readonly<Record<string, string>>
  /** Name of the EKS cluster whose EBS driver will attach the copy. */
  readonly eksCluster?: string | undefined
}

/**
 * The volume that was made from a source's snapshot with a token. A volume that is being deleted
 * doesn't count.
 */
export async function copyOf(
  { client, sdk }: Ec2,
  source: string,
  token: string,
): Promise<Volume | undefined> {
  const { Volumes = [] } = await client.send(
    new sdk.DescribeVolumesCommand({
      Filters: [
        { Name: `tag:${TOKEN_TAG}`, Values: [token] },
        { Name: `tag:${SOURCE_TAG}`, Values: [source] },
      ],
    }),
  )
  return Volumes.find(({ State }) => State !== 'deleting' && State !== 'deleted')
}

/** The request for a copy of the volume `source`, without its snapshot. */
export function volumeRequest(
  source: string,
  token: string,
  shape: CopyShape,
): CreateVolumeCommandInput {
  const { zone, type, iops, throughputMiBps, tags, eksCluster } = shape
  return {
    AvailabilityZone: zone,
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a volume has this type
    VolumeType: type as Volume['VolumeType'],
    ...(iops === undefined ? {} : { Iops: iops }),
    ...(throughputMiBps === undefined ? {} : { Throughput: throughputMiBps }),
    TagSpecifications: [
      {
        ResourceType: 'volume',
        Tags: awsTags({
          ...tags,
          ...driverTags(eksCluster),
          [TOKEN_TAG]: token,
          [SOURCE_TAG]: source,
        }),
      },
    ],
  }
}

/** Whether EC2 denies that volume in a dry run. Any other answer leaves it to the real call. */
export function isVolumeDenied(
  { client, sdk }: Ec2,
  request: CreateVolumeCommandInput,
): Promise<boolean> {
  return isDenied(client.send(new sdk.CreateVolumeCommand({ ...request, DryRun: true })))
}

/**
 * Makes a volume from a snapshot, in any zone. Calls with the same token and source give the same
 * volume.
 *
 * @throws PreflightError when an earlier call gave it other properties
 */
export async function volumeFrom(
  ec2: Ec2,
  { SnapshotId, VolumeId: source = '' }: Snapshot,
  token: string,
  shape: CopyShape,
): Promise<string> {
  const { client, sdk } = ec2
  const { zone } = shape
  const request = { ...volumeRequest(source, token, shape), SnapshotId }
  const look = (): Promise<Volume | undefined> => copyOf(ec2, source, token)
  const make = (ClientToken: string): Promise<Volume> =>
    client.send(new sdk.CreateVolumeCommand({ ...request, ClientToken }))
  // Looked for by its tags first: EC2 knows a ClientToken for no more than a day.
  const made =
    (await look()) ??
    // 64 characters at most.
    (await make(`${token}-${SnapshotId}`.slice(-64)).catch(async (error: unknown) => {
      if (!isAwsError(error, 'IdempotentParameterMismatch')) throw error
      // EC2 made it before. It doesn't show yet, or it is gone, for example because EC2 may not use
      // its key.
      return (await untilSettled(ec2, `the copy of ${source} to show`, look)) ?? make(randomUUID())
    }))
  if (made.AvailabilityZone !== undefined && made.AvailabilityZone !== zone) {
    throw new PreflightError(
      `${made.VolumeId}, the copy of ${source}, was created in ${made.AvailabilityZone} by an earlier attempt, but should now be in ${zone}.`,
      {
        hint: `Name the same zones as then, or undo it: npx zonefall cleanup --migration ${token}`,
      },
    )
  }
  if (SnapshotId !== undefined && (made.SnapshotId ?? SnapshotId) !== SnapshotId) {
    throw new PreflightError(
      `${made.VolumeId}, the copy of ${source}, was created from ${made.SnapshotId} by an earlier attempt, not from ${SnapshotId}.`,
      {
        hint: `Undo that attempt, or give this migration another name with --id: npx zonefall cleanup --migration ${token}`,
      },
    )
  }
  const { VolumeId: id = '' } = made
  await awaitVolume(ec2, id)
  return id
}

/**
 * Waits until a volume is made.
 *
 * @throws Error when it could not be, WaitTimeoutError
 */
export async function awaitVolume(ec2: Ec2, id: string): Promise<void> {
  await until(
    { what: `volume ${id} to be available`, budget: 'volumeMade', intervalMs: 1000 },
    async () => {
      const [found] = await ec2.listVolumes([id])
      if (found?.State === 'error') throw new Error(`Volume ${id} could not be made.`)
      // In use: an earlier try got this far.
      const state = found?.State ?? 'not listed yet'
      return state === 'available' || state === 'in-use' || state
    },
  )
}

/**
 * The volumes and snapshots that carry a token. A snapshot must also be of the volume that its tags
 * name, because a backup of a copy may have been given all of the copy's tags.
 */
export async function listCopies(
  { client, sdk }: Ec2,
  token: string,
): Promise<{ readonly snapshots: readonly Snapshot[]; readonly volumes: readonly Volume[] }> {
  const Filters = [{ Name: `tag:${TOKEN_TAG}`, Values: [token] }]
  const [snapshots, volumes]: [Snapshot[], Volume[]] = [[], []]
  const pages = { client, pageSize: 500 }
  for await (const page of sdk.paginateDescribeVolumes(pages, { Filters })) {
    volumes.push(...(page.Volumes ?? []))
  }
  for await (const page of sdk.paginateDescribeSnapshots(pages, { OwnerIds: ['self'], Filters })) {
    snapshots.push(...(page.Snapshots ?? []))
  }
  // The results are deleted, so the answer to a filter alone is not enough.
  const carries = (one: Snapshot | Volume): boolean => tagOf(one, TOKEN_TAG) === token
  return {
    snapshots: snapshots.filter((one) => carries(one) && tagOf(one, SOURCE_TAG) === one.VolumeId),
    volumes: volumes.filter(carries),
  }
}

/** The options for deleting copies. */
export interface DeleteOptions {
  readonly signal?: AbortSignal
  /** Is told about each deletion. */
  readonly tell?: (text: string) => void
}

/**
 * Deletes the snapshots and volumes that carry a token. An attached volume is never detached; this
 * waits until it is free. Originals carry no token, so they can't be deleted here.
 */
export async function deleteCopies(
  ec2: Ec2,
  token: string,
  options: DeleteOptions = {},
): Promise<void> {
  const { client, sdk } = ec2
  const { signal, tell } = options
  const found = await untilSettled(
    ec2,
    `copies with the token ${token} to show`,
    async () => {
      const all = await listCopies(ec2, token)
      return all.volumes.length + all.snapshots.length === 0 ? undefined : all
    },
    signal,
  )
  if (!found) return
  await until(
    {
      what: `the copies with the token ${token} to be gone`,
      budget: 'volumeGone',
      intervalMs: 1000,
      signal,
    },
    async () => {
      const all = await listCopies(ec2, token)
      for (const { VolumeId, State } of all.volumes) {
        if (State !== 'available' && State !== 'error') continue
        if (await isDone(client.send(new sdk.DeleteVolumeCommand({ VolumeId })))) {
          tell?.(`deleted volume ${VolumeId}`)
        }
      }
      const snapshotIds = all.snapshots.flatMap(({ SnapshotId }) => SnapshotId ?? [])
      await deleteSnapshots(ec2, snapshotIds, tell)
      const left = [...all.volumes, ...all.snapshots]
      return left.length === 0 || left.map(({ VolumeId, State }) => `${VolumeId} ${State}`)
    },
  )
}

/** Deletes snapshots; ignores those that are gone already. */
export async function deleteSnapshots(
  { client, sdk }: Ec2,
  ids: readonly string[],
  tell?: (text: string) => void,
): Promise<void> {
  for (const SnapshotId of ids) {
    if (await isDone(client.send(new sdk.DeleteSnapshotCommand({ SnapshotId })))) {
      tell?.(`deleted snapshot ${SnapshotId}`)
    }
  }
}

const GONE = ['InvalidVolume.NotFound', 'InvalidSnapshot.NotFound', 'VolumeInUse']

/** Whether EC2 accepted a deletion. If the volume is in use again, it is looked at again later. */
async function isDone(call: Promise<unknown>): Promise<boolean> {
  try {
    await call
    return true
  } catch (error) {
    if (isAwsError(error, ...GONE)) return false
    throw error
  }
}

async function snapshotOf(
  { client, sdk }: Ec2,
  volumeId: string,
  token: string,
): Promise<Snapshot | undefined> {
  const { Snapshots = [] } = await client.send(
    new sdk.DescribeSnapshotsCommand({
      OwnerIds: ['self'],
      Filters: [
        { Name: `tag:${TOKEN_TAG}`, Values: [token] },
        { Name: 'volume-id', Values: [volumeId] },
      ],
    }),
  )
  // If a call was cut off before EC2 showed its snapshot, the next call began another one. From
  // then on, everybody uses the first.
  return Snapshots.toSorted((a, b) => startOf(a) - startOf(b))[0]
}

const startOf = ({ StartTime }: Snapshot): number => StartTime?.getTime() ?? 0
