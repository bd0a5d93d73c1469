import { ApiError, invalidValue } from '../api-error.ts'
import type { BaseContext } from '../base-context.ts'

export type AttachmentState =
  | { readonly name: 'attaching' }
  | { readonly name: 'attached' }
  /** The volume is being detached, but the machine may still have it. */
  | { readonly name: 'detaching' }
  /** The machine has the volume mounted or open, so it can't be detached yet. */
  | { readonly name: 'busy' }

export interface Attachment {
  readonly instanceId: string
  readonly device: string
  readonly attachTimeMs: number
  readonly deleteOnTermination: boolean
  /** True for the instance's root disk. The machine layer creates, keeps and removes it. */
  readonly root: boolean
  state: AttachmentState
  /** True if the block store has plugged the volume into the machine. */
  plugged: boolean
  /** If true, a detach shuts the file system down and doesn't wait until it is unmounted. */
  force: boolean
  /** Wakes a detach that waits. It is set only during a detach. */
  hurry: (() => void) | undefined
}

export type VolumeState =
  | { readonly name: 'creating' }
  | { readonly name: 'available' }
  | { readonly name: 'in-use'; readonly attachment: Attachment }
  | { readonly name: 'deleting' }
  /** The block store failed to create or remove the volume. */
  | { readonly name: 'error' }

export type VolumeStateName = VolumeState['name']

const NEXT: Readonly<Record<VolumeStateName, readonly VolumeStateName[]>> = {
  creating: ['available', 'error'],
  available: ['in-use', 'deleting'],
  'in-use': ['available', 'error'],
  deleting: ['error'],
  error: ['deleting'],
}

const NEXT_ATTACHMENT: Readonly<
  Record<AttachmentState['name'], readonly AttachmentState['name'][]>
> = {
  attaching: ['attached', 'detaching'],
  attached: ['detaching'],
  detaching: ['busy'],
  busy: ['detaching'],
}

/** The properties of a volume that a request can set and that ModifyVolume can change. */
export interface VolumeShape {
  readonly sizeGiB: number
  readonly type: string
  readonly iops: number | undefined
  readonly throughputMiBps: number | undefined
}

export interface VolumeModification {
  state: 'modifying' | 'optimizing' | 'completed' | 'failed'
  readonly original: VolumeShape
  readonly target: VolumeShape
  readonly startMs: number
  endMs: number | undefined
  statusMessage: string | undefined
}

export interface Volume {
  readonly id: string
  readonly sequence: number
  readonly zone: string
  readonly zoneId: string
  readonly snapshotId: string | undefined
  readonly encrypted: boolean
  readonly kmsKeyId: string | undefined
  readonly createTimeMs: number
  readonly tags: Map<string, string>
  /** False for root volumes, which are not in the block store. */
  readonly stored: boolean
  shape: VolumeShape
  state: VolumeState
  modification: VolumeModification | undefined
  /** Start times of the modifications of the last day. */
  modifiedAtMs: number[]
  /** Time when FIS paused the volume. */
  pausedSinceMs: number | undefined
  /** Resolves to whether the volume's disk could be created. */
  readonly made: PromiseWithResolvers<boolean>
  /** The last task in the queue of this volume; never rejects. */
  work: Promise<void>
  /**
   * Snapshots and modifications in progress. The disk can be removed only after they have ended.
   */
  readonly readers: Set<Promise<void>>
}

/** The part of the context with the volumes. */
export interface VolumeContext extends BaseContext {
  readonly volumes: Map<string, Volume>
}

const ID = /^vol-([0-9a-f]{8}|[0-9a-f]{17})$/

/** Throws InvalidParameterValue if `id` is not a volume id, or InvalidVolume.NotFound. */
export function findVolume(context: VolumeContext, id: string): Volume {
  if (!ID.test(id)) {
    throw invalidValue(`Value (${id}) for parameter volumeId is invalid. Expected: 'vol-...'.`)
  }
  const volume = context.volumes.get(id)
  if (volume !== undefined) return volume
  throw new ApiError('InvalidVolume.NotFound', `The volume '${id}' does not exist.`)
}

export function findVolumes(context: VolumeContext, ids: readonly string[]): readonly Volume[] {
  return [...new Set(ids)].map((id) => findVolume(context, id))
}

export const attachmentOf = (volume: Volume): Attachment | undefined =>
  volume.state.name === 'in-use' ? volume.state.attachment : undefined

/** Every volume of an instance with its attachment, the root volume first. */
export function attachedTo(
  context: VolumeContext,
  instanceId: string,
): readonly { readonly volume: Volume; readonly attachment: Attachment }[] {
  return [...context.volumes.values()]
    .flatMap((volume) => {
      const attachment = attachmentOf(volume)
      return attachment?.instanceId === instanceId ? [{ volume, attachment }] : []
    })
    .sort((a, b) => Number(b.attachment.root) - Number(a.attachment.root))
}

/**
 * Changes a volume's state. All changes go through here. Throws if EC2 doesn't allow the change,
 * which is a defect in the calling code.
 */
export function setVolumeState(context: VolumeContext, volume: Volume, state: VolumeState): void {
  const from = volume.state.name
  if (!NEXT[from].includes(state.name)) {
    throw new Error(`Volume ${volume.id} can't go from ${from} to ${state.name}.`)
  }
  volume.state = state
  context.changed({ kind: 'volume', id: volume.id, state: state.name })
}

export function setAttachmentState(
  context: VolumeContext,
  volume: Volume,
  attachment: Attachment,
  name: AttachmentState['name'],
): void {
  const from = attachment.state.name
  if (from === name) return
  if (!NEXT_ATTACHMENT[from].includes(name)) {
    throw new Error(`The attachment of ${volume.id} can't go from ${from} to ${name}.`)
  }
  attachment.state = { name }
  context.changed({ kind: 'attachment', id: volume.id, state: name })
}
