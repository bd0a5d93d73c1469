import { setTimeout as delay } from 'node:timers/promises'
import type { ARCZonalShiftClient, ZonalShiftInResource } from '@aws-sdk/client-arc-zonal-shift'
import type { AwsAccess } from '../../base/model/target.ts'
import { BUDGETS } from '../../base/std/budgets.ts'
import { valueAt } from '../../base/std/fields.ts'
import { clientOptions, instrumented } from './client-options.ts'
import { isAwsError } from './ec2.ts'

/** A shift of a run. ARC has no tags and no client tokens, so its comment identifies it. */
export interface OwnShift {
  readonly clusterArn: string
  readonly comment: string
}

/** An active shift: one that somebody has started, a practice run, or an autoshift. */
export interface ActiveShift {
  /** The zone's id: `use1-az1`. */
  readonly awayFrom: string
  /** An autoshift has none. */
  readonly comment: string | undefined
}

/** The zonal shifts of Application Recovery Controller. */
export interface ZonalShifts {
  readonly client: ARCZonalShiftClient
  /** @returns undefined if the cluster doesn't have zonal shift enabled */
  list(clusterArn: string): Promise<ActiveShift[] | undefined>
  /** AWS ends the shift after these minutes. */
  start(shift: OwnShift, zoneId: string, minutes: number): Promise<void>
  /** Cancels the shift if it is active, but not before it is `BUDGETS.zonalShiftPause` old. */
  cancel(shift: OwnShift, signal?: AbortSignal): Promise<void>
  close(): void
}

/** Connects to ARC. Loads its SDK only now. */
export async function connectZonalShifts(access: AwsAccess): Promise<ZonalShifts> {
  const sdk = await import('@aws-sdk/client-arc-zonal-shift')
  const client = await instrumented(new sdk.ARCZonalShiftClient(clientOptions(access)))
  const read = (resourceIdentifier: string) =>
    client
      .send(new sdk.GetManagedResourceCommand({ resourceIdentifier }))
      .catch((error: unknown) => {
        if (!isAwsError(error, 'ResourceNotFoundException')) throw error
        return undefined
      })
  const find = async ({
    clusterArn,
    comment,
  }: OwnShift): Promise<ZonalShiftInResource | undefined> =>
    (await read(clusterArn))?.zonalShifts?.find((one) => one.comment === comment)
  return {
    client,
    list: async (clusterArn) => {
      const found = await read(clusterArn)
      if (!found) return undefined
      const { zonalShifts = [], autoshifts = [] } = found
      return [
        ...zonalShifts.map(({ awayFrom = '', comment }) => ({ awayFrom, comment })),
        ...autoshifts.map(({ awayFrom = '' }) => ({ awayFrom, comment: undefined })),
      ]
    },
    start: async (shift, awayFrom, minutes) => {
      const { clusterArn: resourceIdentifier, comment } = shift
      const request = { resourceIdentifier, awayFrom, comment, expiresIn: `${minutes}m` }
      try {
        await client.send(new sdk.StartZonalShiftCommand(request))
      } catch (error) {
        // The SDK repeats a call whose answer was lost, and then meets the shift of its first try.
        if (!isAwsError(error, 'ConflictException') || !(await find(shift))) throw error
      }
    },
    cancel: async (shift, signal) => {
      const found = await find(shift)
      if (!found) return
      const ageMs = Date.now() + client.config.systemClockOffset - (found.startTime?.getTime() ?? 0)
      await delay(Math.max(0, BUDGETS.zonalShiftPause - Math.max(0, ageMs)), undefined, { signal })
      try {
        await client.send(new sdk.CancelZonalShiftCommand({ zonalShiftId: found.zonalShiftId }))
      } catch (error) {
        if (valueAt(error, 'reason') !== 'ZonalShiftStatusNotActive') throw error
      }
    },
    close: () => client.destroy(),
  }
}
