import { discoveryText } from '../../discovery/existing/describe.ts'
import { type ExistingDatabase, POWER_CUT_WARNING } from '../../base/model/existing-database.ts'
import { assessCluster } from '../../discovery/survey/assess.ts'
import type { Discoveries } from './discover.ts'
import type { PlannedRisk } from './risks.ts'

/** A running database in a plan. */
export interface PlannedExisting extends ExistingDatabase {
  readonly setup: string
  readonly servers: readonly string[]
  /** What was found, for a person. */
  readonly text: readonly string[]
  readonly warning: string
}

export function planExisting(discoveries: Discoveries): PlannedExisting[] {
  return Object.entries(discoveries).map(([setup, discovery]) => ({
    ...discovery.found,
    setup,
    servers: discovery.candidate.servers.flatMap(({ members }) => members.map(({ name }) => name)),
    text: discoveryText(discovery),
    warning: POWER_CUT_WARNING,
  }))
}

/** What `survey` finds for these databases. */
export function existingRisks(discoveries: Discoveries): PlannedRisk[] {
  return Object.entries(discoveries).flatMap(([setup, { around, found }]) =>
    assessCluster(around.view)
      .filter(({ namespace, name }) => `${namespace}/${name}` === found.name)
      .flatMap(({ risks }) => risks.map((risk) => ({ setup, ...risk }))),
  )
}

export function existingText(existing: readonly PlannedExisting[]): string[] {
  return existing.flatMap(({ text, warning, pods }) => [
    ...text,
    `Clients run in namespace ${pods.namespace}. They write only data whose name begins with zonefall_, which the run removes.`,
    warning,
    'Before a trial, the run moves the primary into that zone by a switchover, if the consent allows it.',
    '',
  ])
}
