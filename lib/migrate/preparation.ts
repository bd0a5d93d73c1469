/** What a migration makes in EC2 while the ring serves. None of it becomes the pods' data. */
import type { Snapshot } from '@aws-sdk/client-ec2'
import { InconclusiveError } from '../base/model/errors.ts'
import { messageOf } from '../base/std/message-of.ts'
import { poll } from '../base/std/poll.ts'
import {
  awaitVolume,
  deleteSnapshots,
  GIVEN_TAG,
  isDenied,
  listCopies,
  preparationToken,
  requestSnapshot,
  volumeRequest,
} from '../cluster/aws/copies.ts'
import { type Ec2, isAwsError, isAwsRefusal } from '../cluster/aws/ec2.ts'
import { awsTags } from '../cluster/aws/tags.ts'
import { diskOf, shapeOf } from './copy-nodes.ts'
import { type Finding, refuse, warn } from './finding.ts'
import { type MigrationPlan, type PlannedNode, volumesOf } from './plan.ts'

type Show = (state: string) => void

/**
 * Takes a snapshot of each volume, so that the one after the drain copies only the later changes.
 * It continues those that are pending, and deletes the older ones in the end.
 *
 * @returns their ids, in the order of `volumesOf`
 */
export async function takeFirstSnapshots(
  ec2: Ec2,
  plan: MigrationPlan,
  show: Show,
): Promise<string[]> {
  const token = preparationToken(plan.token)
  const { snapshots: earlier } = await listCopies(ec2, token)
  const ids = await Promise.all(
    volumesOf(plan).map(
      async (node) =>
        earlier.find((one) => one.VolumeId === node.source.id && one.State === 'pending')
          ?.SnapshotId ?? (await requestSnapshot(ec2, diskOf(node), token)),
    ),
  )
  const failed = (await untilEnded(ec2, token, ids, show)).find(({ State }) => State === 'error')
  if (failed) {
    throw new InconclusiveError(
      `The snapshot of ${failed.VolumeId} has failed: ${failed.StateMessage ?? 'EC2 gives no reason.'}`,
      { hint: 'The ring still serves. Run the same command again.' },
    )
  }
  const older = earlier.flatMap(({ SnapshotId = '' }) =>
    ids.includes(SnapshotId) ? [] : SnapshotId,
  )
  await deleteSnapshots(ec2, await withoutVolumes(ec2, older))
  return ids
}

/** Only its snapshot shows that a volume was copied before the drain, so that snapshot must stay. */
async function withoutVolumes({ client, sdk }: Ec2, snapshotIds: string[]): Promise<string[]> {
  if (snapshotIds.length === 0) return []
  const Filters = [{ Name: 'snapshot-id', Values: snapshotIds }]
  const unused = new Set(snapshotIds)
  for await (const { Volumes = [] } of sdk.paginateDescribeVolumes({ client }, { Filters })) {
    for (const { SnapshotId = '' } of Volumes) unused.delete(SnapshotId)
  }
  return [...unused]
}

/** A volume's next snapshot can't complete before them, so the ring should serve meanwhile. */
export async function awaitFirstSnapshots(ec2: Ec2, migration: string, show: Show): Promise<void> {
  const token = preparationToken(migration)
  const { snapshots } = await listCopies(ec2, token)
  const pending = snapshots.flatMap(({ SnapshotId = '', State }) =>
    State === 'pending' ? SnapshotId : [],
  )
  if (pending.length > 0) await untilEnded(ec2, token, pending, show)
}

function untilEnded(
  ec2: Ec2,
  token: string,
  ids: readonly string[],
  show: Show,
): Promise<Snapshot[]> {
  return poll<Snapshot[]>(
    { what: 'the first snapshots', budget: 'snapshotCompleted', intervalMs: 2000 },
    async () => {
      const { snapshots } = await listCopies(ec2, token)
      const found = snapshots.filter(({ SnapshotId = '' }) => ids.includes(SnapshotId))
      const seen = found.map(({ VolumeId, Progress }) => `${VolumeId} ${Progress}`).join(', ')
      show(seen)
      const haveEnded =
        found.length === ids.length && found.every(({ State }) => State !== 'pending')
      return haveEnded ? { done: true, value: found } : { done: false, seen }
    },
  )
}

/**
 * Tries to make volumes with the copies' tags and keys, and to give them the tag that the copies get
 * right before the pods start. A dry run tests only permissions, and that of the tag needs a volume.
 * So empty volumes of 1 GiB exist for some seconds.
 */
export async function tryGivenMark(
  ec2: Ec2,
  plan: MigrationPlan,
  mark: string,
): Promise<Finding[]> {
  const { volumes } = await listCopies(ec2, preparationToken(plan.token))
  const made = volumes.flatMap(({ VolumeId = '', State }) => (State === 'deleting' ? [] : VolumeId))
  const findings: Finding[] = []
  for (const node of volumesThatDiffer(plan)) {
    let id: string | undefined
    try {
      id = await createEmpty(ec2, plan, node)
      made.push(id)
      findings.push(...(await tryMark(ec2, id, mark)))
    } catch (error) {
      findings.push(id === undefined && isAwsRefusal(error) ? refused(node, error) : untried(error))
    }
  }
  for (const id of made) findings.push(...(await deleteEmpty(ec2, id)))
  return findings
}

/** One volume for each combination of tags and key. A copy doesn't keep its original's `Name`. */
function volumesThatDiffer(plan: MigrationPlan): PlannedNode[] {
  const kinds = Map.groupBy(volumesOf(plan), ({ source: { tags = {}, kmsKeyId } }) => {
    const kept = Object.entries(tags).filter(([key]) => key !== 'Name')
    return JSON.stringify([kmsKeyId, kept.map((tag) => tag.join('=')).toSorted()])
  })
  return [...kinds.values()].flatMap((alike) => alike.slice(0, 1))
}

async function createEmpty(
  { client, sdk }: Ec2,
  plan: MigrationPlan,
  node: PlannedNode,
): Promise<string> {
  const { source } = node
  const {
    Iops: _iops,
    Throughput: _throughput,
    ...request
  } = volumeRequest(source.id, preparationToken(plan.token), shapeOf(node, plan))
  const { VolumeId = '' } = await client.send(
    new sdk.CreateVolumeCommand({
      ...request,
      VolumeType: 'gp3',
      Size: 1,
      Encrypted: source.encrypted || undefined,
      KmsKeyId: source.kmsKeyId,
    }),
  )
  return VolumeId
}

async function tryMark(ec2: Ec2, volumeId: string, mark: string): Promise<Finding[]> {
  await awaitVolume(ec2, volumeId)
  const Tags = awsTags({ [GIVEN_TAG]: mark })
  const dryRun = new ec2.sdk.CreateTagsCommand({ Resources: [volumeId], Tags, DryRun: true })
  if (!(await isDenied(ec2.client.send(dryRun)))) return []
  const text = `You may not give the copies the tag ${GIVEN_TAG}.`
  return [refuse('permission', text, 'You need all of iam-policy-migrate.json in AWS.')]
}

function refused({ source }: PlannedNode, error: Error): Finding {
  return refuse(
    'volume-refused',
    `EC2 refused an empty gp3 volume with the tags and the key of the copy of ${source.id}, with ${error.name}: ${error.message}`,
    'Remove the cause, or the copy would fail after the drain. A copy gets the tags of its original.',
  )
}

function untried(error: unknown): Finding {
  const text = `The tag ${GIVEN_TAG} was not tried, because no empty volume could be made: ${messageOf(error)}`
  return warn('untried', text, 'Check whether the copies would fail for the same reason.')
}

async function deleteEmpty(ec2: Ec2, id: string): Promise<Finding[]> {
  try {
    await ec2.deleteVolume(id)
    return []
  } catch (error) {
    if (!isAwsError(error, 'UnauthorizedOperation', 'IncorrectState')) throw error
    const text = `The empty volume ${id} is left, and cleanup may not be able to delete copies either: ${messageOf(error)}`
    return [warn('permission', text, 'Have an administrator delete it.')]
  }
}
