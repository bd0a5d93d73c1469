import { randomUUID } from 'node:crypto'
import type {
  ConflictExceptionReason,
  ValidationExceptionReason,
} from '@aws-sdk/client-arc-zonal-shift'
import { z } from 'zod'
import { ApiError } from '../ec2/api-error.ts'
import { type Clock, systemClock } from '../ec2/clock.ts'
import {
  type AccessNeed,
  defineRestService,
  type JsonObject,
  type RestAction,
  type RestService,
} from '../ec2/wire/rest-service.ts'

export interface ArcOptions {
  /** Twelve digits. */
  readonly accountId: string
  /** The only resource that has zonal shift enabled. */
  readonly clusterArn: string
  readonly zones: readonly { readonly name: string; readonly id: string }[]
  readonly clock?: Pick<Clock, 'now'>
}

export interface Arc {
  /** For `Ec2.addService`. */
  readonly service: RestService
  /** The name of the zone that an active shift leads away from. */
  readonly shiftedZone: () => string | undefined
}

interface Shift {
  readonly id: string
  readonly awayFrom: string
  readonly comment: string
  readonly startMs: number
  readonly expiryMs: number
  isCancelled: boolean
}

/** Source: the API reference of ARC's zonal shift, the errors of each action. */
class ReasonedError extends ApiError {
  readonly reason: ConflictExceptionReason | ValidationExceptionReason

  constructor(code: string, reason: ReasonedError['reason'], message: string, status: number) {
    super(code, message, status)
    this.reason = reason
  }
}

const invalid = (reason: ValidationExceptionReason, message: string): ApiError =>
  new ReasonedError('ValidationException', reason, message, 400)
const conflict = (reason: ConflictExceptionReason, message: string): ApiError =>
  new ReasonedError('ConflictException', reason, message, 409)
const notFound = (what: string): ApiError =>
  new ApiError('ResourceNotFoundException', `${what} was not found.`, 404)

const startSchema = z.object({
  resourceIdentifier: z.string(),
  awayFrom: z.string(),
  expiresIn: z.string(),
  comment: z.string().max(128),
})
const LONGEST_MINUTES = 72 * 60

/** Simulates the zonal shifts of Application Recovery Controller, without autoshifts and practice runs. */
export function createArc({ accountId, clusterArn, zones, clock = systemClock }: ArcOptions): Arc {
  const shifts: Shift[] = []
  const active = (): Shift | undefined =>
    shifts.find(({ isCancelled, expiryMs }) => !isCancelled && clock.now() < expiryMs)
  const needCluster = (arn: string): void => {
    if (arn !== clusterArn) throw notFound(`The managed resource ${arn}`)
  }
  const view = ({ id, awayFrom, comment, startMs, expiryMs }: Shift): JsonObject => ({
    zonalShiftId: id,
    resourceIdentifier: clusterArn,
    awayFrom,
    comment,
    startTime: startMs / 1000,
    expiryTime: expiryMs / 1000,
  })

  const getManagedResource: RestAction<'arn'> = {
    name: 'GetManagedResource',
    path: '/managedresources/{arn}',
    access: ({ arn }) => accessTo(arn),
    perform({ arn }) {
      needCluster(arn)
      const shift = active()
      return {
        arn,
        name: arn.split('/').at(-1),
        appliedWeights: Object.fromEntries(
          zones.map(({ id }) => [id, id === shift?.awayFrom ? 0 : 1]),
        ),
        zonalShifts: shift
          ? [{ ...view(shift), appliedStatus: 'APPLIED', shiftType: 'ZONAL_SHIFT' }]
          : [],
        autoshifts: [],
        zonalAutoshiftStatus: 'DISABLED',
      }
    },
  }
  const startZonalShift: RestAction = {
    name: 'StartZonalShift',
    method: 'POST',
    path: '/zonalshifts',
    access: (_names, body) => accessTo(startOf(body).resourceIdentifier),
    perform(_names, _query, { body }) {
      const { resourceIdentifier, awayFrom, expiresIn, comment } = startOf(body)
      const lastsMs = minutesOf(expiresIn) * 60_000
      needCluster(resourceIdentifier)
      if (!zones.some(({ id }) => id === awayFrom)) {
        throw invalid('InvalidAz', `${awayFrom} is not the id of an Availability Zone.`)
      }
      if (active()) {
        throw conflict('SimultaneousZonalShiftsConflict', 'The resource has an active zonal shift.')
      }
      const startMs = clock.now()
      const shift: Shift = {
        id: randomUUID(),
        awayFrom,
        comment,
        startMs,
        expiryMs: startMs + lastsMs,
        isCancelled: false,
      }
      shifts.push(shift)
      return { ...view(shift), status: 'ACTIVE' }
    },
  }
  const cancelZonalShift: RestAction<'id'> = {
    name: 'CancelZonalShift',
    method: 'DELETE',
    path: '/zonalshifts/{id}',
    access: () => accessTo(clusterArn),
    perform({ id }) {
      const shift = shifts.find((one) => one.id === id)
      if (!shift) throw notFound(`The zonal shift ${id}`)
      if (shift !== active()) {
        throw conflict('ZonalShiftStatusNotActive', 'The zonal shift is no longer active.')
      }
      shift.isCancelled = true
      return { ...view(shift), status: 'CANCELED' }
    },
  }
  const service = defineRestService({
    name: 'arc-zonal-shift',
    accountId,
    actions: [getManagedResource, startZonalShift, cancelZonalShift],
    invalid: (message) => invalid('MissingValue', message),
  })
  return {
    service: {
      ...service,
      failure: (error) =>
        JSON.stringify({
          message: error.message,
          ...(error instanceof ReasonedError && { reason: error.reason }),
        }),
    },
    shiftedZone: () => zones.find(({ id }) => id === active()?.awayFrom)?.name,
  }
}

/** A policy can name a cluster only in a condition. Source: ARC's guide, "IAM and permissions for zonal shift". */
function accessTo(arn: string): AccessNeed {
  return { resource: '*', keys: new Map([['arc-zonal-shift:resourceidentifier', [arn]]]) }
}

function startOf(body: unknown): z.infer<typeof startSchema> {
  const { data, error } = startSchema.safeParse(body)
  if (!data) throw invalid('MissingValue', z.prettifyError(error))
  return data
}

function minutesOf(expiresIn: string): number {
  const [, count, unit] = /^([1-9]\d*)([mh])$/.exec(expiresIn) ?? []
  const minutes = Number(count) * (unit === 'h' ? 60 : 1)
  if (minutes <= LONGEST_MINUTES) return minutes
  throw invalid('InvalidExpiresIn', 'expiresIn must be between 1m and 72h.')
}
