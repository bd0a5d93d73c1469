import { z } from 'zod'
import type { TimelineEvent } from './timeline.ts'

/** The events of a fault, in their order, with the data that each has besides the fault's names. */
export interface FaultEventData {
  /** Right before its first change. Every clock counts from here. */
  'fault.planned': { readonly touches: readonly string[] }
  /** `changes` is 0 if the first change leaves nothing to undo. */
  'fault.injected': { readonly changes: 0 | 1 }
  'fault.observed': Readonly<Record<string, unknown>>
  'fault.healed': Record<string, never>
  'fault.recovered': Record<string, never>
}

export type LoggedEvent = Omit<TimelineEvent, 'source'>

/** An injected fault, as the timeline tells it. A step that it never reached is absent. */
export interface LoggedFault {
  /** A stored run may have a name that this version doesn't know. */
  readonly name: string | undefined
  readonly customName: string | undefined
  readonly subject: string
  readonly touches: readonly string[] | undefined
  /** Whether it left nothing to undo, like the deletion of a pod. */
  readonly isInstant: boolean
  readonly beganAtMs: number
  readonly injected: LoggedEvent
  observed?: LoggedEvent
  /** The clean-up at a scenario's end heals without this step. */
  healing?: LoggedEvent
  healed?: LoggedEvent
  recovered?: LoggedEvent
}

const LATER_STEPS = [
  ['fault.observed', 'observed'],
  ['heal.begin', 'healing'],
  ['fault.healed', 'healed'],
  ['fault.recovered', 'recovered'],
] as const

const nameSchema = z.string().optional().catch(undefined)
const touchesSchema = z.array(z.string()).catch([])

export function isInjection({ kind }: LoggedEvent): boolean {
  return kind === 'fault.injected'
}

/**
 * The one reader of the faults' events, for matchers and reports.
 *
 * @param events those of one scenario, in their order
 */
export function faultsOf(events: readonly LoggedEvent[]): LoggedFault[] {
  const faults: LoggedFault[] = []
  let begins: LoggedEvent[] = []
  for (const event of events) {
    if (event.kind === 'fault.begin' || event.kind === 'fault.planned') begins.push(event)
    if (isInjection(event)) {
      const own = begins.filter((one) => isOfFault(one, event))
      begins = begins.filter((one) => !own.includes(one))
      faults.push(injectedBy(event, own.at(-1)))
    }
    addLaterStep(faults, event)
  }
  return faults
}

function injectedBy(injected: LoggedEvent, begin: LoggedEvent = injected): LoggedFault {
  const { subject = '', data = {} } = injected
  return {
    name: nameSchema.parse(data['fault']),
    customName: nameSchema.parse(data['customName']),
    subject,
    touches:
      begin.kind === 'fault.planned' ? touchesSchema.parse(begin.data?.['touches']) : undefined,
    isInstant: data['changes'] === 0,
    beganAtMs: begin.atMs,
    injected,
  }
}

/** A step that a fault repeats keeps its first time. */
function addLaterStep(faults: readonly LoggedFault[], event: LoggedEvent): void {
  const at = LATER_STEPS.findIndex(([kind]) => kind === event.kind)
  const [, step] = LATER_STEPS[at] ?? []
  if (step === undefined) return
  const waiting = faults.filter(
    (fault) =>
      isOfFault(event, fault.injected) && LATER_STEPS.slice(at).every(([, next]) => !fault[next]),
  )
  const fault = waiting.findLast(({ healing, healed }) => healing ?? healed) ?? waiting.at(-1)
  if (fault) fault[step] = event
}

/** Before 0.7.0, events had no id, so their subject and the fault's name must do. */
function isOfFault(event: LoggedEvent, injected: LoggedEvent): boolean {
  if (injected.faultId !== undefined) return event.faultId === injected.faultId
  const names = [injected.data?.['customName'], injected.data?.['fault']].filter(Boolean)
  // A span has the name as its text.
  const named = event.data?.['customName'] ?? event.data?.['fault'] ?? event.text
  return event.subject === injected.subject && (names.length === 0 || names.includes(named))
}

/** The event that tells of a hold by `underLoad`. It comes at the scenario's end, after the matchers. */
export const HELD = 'clients.held'

const holdSchema = z.object({
  /** The part of the hold in which it only waited for its end. Absent before 0.8.0. */
  waitedMs: z.number().exactOptional(),
  /** The time that the hold has added, on the run's clock. */
  fromMs: z.number(),
  untilMs: z.number(),
  /** The operations that the scenario expected to be down until the heal. */
  expected: z.array(z.object({ zone: z.string(), kind: z.enum(['writes', 'reads']) })),
})
export type Hold = z.infer<typeof holdSchema>

export function holdsOf(events: readonly LoggedEvent[]): Hold[] {
  return events.flatMap(
    ({ kind, data }) => (kind === HELD && holdSchema.safeParse(data).data) || [],
  )
}
