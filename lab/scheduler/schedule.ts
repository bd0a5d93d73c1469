import { z } from 'zod'
import { invalid } from './errors.ts'
import { callOf, type TargetCall } from './universal-target.ts'

const retryPolicy = z.strictObject({
  MaximumEventAgeInSeconds: z.int().min(60).max(86_400).default(86_400),
  MaximumRetryAttempts: z.int().min(0).max(185).default(185),
})

/**
 * The body of CreateSchedule and UpdateSchedule, with AWS's defaults. The lab refuses everything
 * else: repeating or disabled schedules, flexible times, groups, time zones, dead-letter queues.
 */
const settings = z.strictObject({
  ActionAfterCompletion: z.enum(['NONE', 'DELETE']).default('NONE'),
  ClientToken: z
    .string()
    .regex(/^[\w-]{1,64}$/)
    .optional(),
  Description: z.string().max(512).optional(),
  FlexibleTimeWindow: z.strictObject({ Mode: z.literal('OFF') }),
  ScheduleExpression: z.string(),
  ScheduleExpressionTimezone: z.literal('UTC').default('UTC'),
  State: z.literal('ENABLED').default('ENABLED'),
  Target: z.strictObject({
    Arn: z.string(),
    RoleArn: z.string(),
    Input: z.string().optional(),
    RetryPolicy: retryPolicy.prefault({}),
  }),
})
export type Settings = z.output<typeof settings>

export interface Schedule {
  readonly name: string
  readonly settings: Settings
  /** The earliest time of the call, in milliseconds since 1970. */
  readonly atMs: number
  readonly call: TargetCall
  readonly createdMs: number
  readonly modifiedMs: number
}

const NAME = /^[\w.-]{1,64}$/
const AT = /^at\((\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)\)$/

/** Checks a request to create or change a schedule. Throws ApiError. */
export function scheduleOf(name: string, body: unknown, nowMs: number): Schedule {
  if (!NAME.test(name)) {
    throw invalid(
      `1 validation error detected: Value '${name}' at 'name' failed to satisfy constraint: Member must satisfy regular expression pattern: ^[0-9a-zA-Z-_.]+$`,
    )
  }
  const parsed = settings.safeParse(body)
  if (!parsed.success) {
    const [issue] = parsed.error.issues
    const words = `${issue?.path.join('.') || 'the request'}: ${issue?.message}`
    throw invalid(`${parsed.error.issues.length} validation error detected: ${words}`)
  }
  const { ScheduleExpression, Target } = parsed.data
  const [, time = ''] = AT.exec(ScheduleExpression) ?? []
  const atMs = Date.parse(`${time}Z`)
  if (Number.isNaN(atMs)) {
    throw invalid(`Invalid Schedule Expression ${ScheduleExpression}.`)
  }
  const call = callOf(Target.Arn, Target.Input)
  return { name, settings: parsed.data, atMs, call, createdMs: nowMs, modifiedMs: nowMs }
}
