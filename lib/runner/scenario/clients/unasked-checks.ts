import { AvailabilityError, DataLossError } from '../../../base/model/errors.ts'
import { HELD, type Hold } from '../../../base/model/fault-events.ts'
import { checkService, covers, type ServiceClaim } from '../../../verdict/checkers/service.ts'
import { conclude } from '../checks.ts'
import type { CheckedClients, LoadNotes } from './checked-clients.ts'
import type { Held } from './hold.ts'
import { countLoss } from './measured-loss.ts'
import { GROUPS, groupsDown } from './clients-limits.ts'

/**
 * Fails a scenario for the harm under its load that it has neither judged nor allowed. Only a failure is
 * evidence, so that a scenario without a matcher doesn't pass.
 */
export function checkUnasked(clients: CheckedClients, notes: LoadNotes): void {
  try {
    refuseLoss(clients, notes)
    refuseLateHarm(clients, notes)
  } catch (error) {
    clients.context.state.isStale = true
    throw error
  }
}

function refuseLoss(clients: CheckedClients, { isLossMeasured }: LoadNotes): void {
  const { control, run, faultState } = clients.context
  // The goals judge the loss of each fault.
  const hasGoal = run.options.goals?.rpoMs !== undefined && faultState.caused.length > 0
  if (isLossMeasured || hasGoal) return
  const { summary, count } = countLoss(clients)
  if (!count?.lostAcknowledged) return
  conclude(control, 'clients lose nothing', DataLossError, {
    wrong: [
      summary,
      'To allow a loss, set the goal rpo, or call await expect(clients).toHaveTheirLossMeasured().',
    ],
    summary,
  })
}

function refuseLateHarm(clients: CheckedClients, notes: LoadNotes): void {
  const { gaveUp, claims } = notes
  if (!gaveUp) return
  const { atNs: gaveUpNs, zones } = gaveUp
  const { records, clockUncertaintyNs } = clients
  const phases = clients.phases()
  const judged = [
    ...expectedOutages(clients, notes),
    ...claims.filter((claim) => covers(phases, claim, gaveUpNs)),
  ].filter((claim) => claim.zones.some((zone) => zones.includes(zone)))
  for (const group of GROUPS) {
    if (judged.some(({ of = group }) => of === group)) continue
    // A claim without limits is refuted only by late harm.
    const { verdict, summary } = checkService(
      records,
      { zones, of: group },
      { clockUncertaintyNs, phases, gaveUpNs },
    )
    if (verdict !== 'false') continue
    conclude(clients.context.control, 'service lasts through the hold', AvailabilityError, {
      wrong: [summary],
      summary,
      hint: 'If you expect this outage, give underLoad the option downUntilHeal.',
    })
  }
}

/** Tells the reports and the goals of a hold, and of the outages that it was expected to prolong. */
export function tellHold(
  clients: CheckedClients,
  notes: LoadNotes,
  { fromMs, untilMs }: Held,
): void {
  const expected = expectedOutages(clients, notes).flatMap(({ zones, of }) =>
    zones.flatMap((zone) => (of ? [of] : GROUPS).map((kind) => ({ zone, kind }))),
  )
  const data: Hold = { fromMs, untilMs, expected }
  clients.context.run.timeline.emit({ kind: HELD, subject: 'clients', data })
}

function expectedOutages(
  { places }: CheckedClients,
  { claims, downUntilHeal }: LoadNotes,
): ServiceClaim[] {
  const zones = places.agents.map(({ zone }) => zone)
  return [
    ...groupsDown(downUntilHeal).map((of) => ({ zones, of })),
    ...claims.filter(({ fromHeal, maxRatio }) => fromHeal ?? maxRatio !== undefined),
  ]
}
