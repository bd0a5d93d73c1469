import type { CatchUp } from '../base/model/catch-up.ts'
import type { Downtime, FaultNumbers } from '../base/model/fault-numbers.ts'
import type { Headroom } from '../base/model/headroom.ts'
import type { ScenarioResult } from '../base/model/scenario.ts'
import { type Interruption, trialName, troubleOf } from '../base/model/zone-trial.ts'
import { outageOf } from '../base/wording/outage-text.ts'
import { measured } from './fault-summary.ts'

/** What one group of clients saw of a fault. A figure that was not measured is undefined. */
export interface ClientFigures {
  readonly writes: Downtime | undefined
  readonly reads: Downtime | undefined
  /** Only a trial measures this time apart. */
  readonly afterHeal?: Pick<ClientFigures, 'writes' | 'reads'>
}

/** The figures of a trial, or of one fault of a scenario, in the same form. */
export interface MeasuredFault {
  /** The trial's name, or the scenario's id. */
  readonly name: string
  /** Set for a trial that is not the plain loss of a zone. */
  readonly kind?: 'sick zone' | 'zonal shift' | 'second failure' | undefined
  /** Set if no limit applied to its downtime. */
  readonly hasNoLimit?: true | undefined
  readonly database: ClientFigures
  readonly application?: ClientFigures | undefined
  readonly headroom: Headroom | undefined
  readonly catchUp: CatchUp | undefined
  /** Set if another trial has the figures of the return. */
  readonly isReturnKnown?: true | undefined
  /** From the injection until the pods and nodes were back. */
  readonly backAfterMs?: number | undefined
  readonly notRejoined?: string | undefined
}

export function nameOf({ id, zoneTest }: ScenarioResult): string {
  return zoneTest ? trialName(zoneTest.trial) : id
}

/** Empty for a result that did not come as far as a fault. */
export function measuredFaults(result: ScenarioResult): MeasuredFault[] {
  const { zoneTest, numbers = [] } = result
  const name = nameOf(result)
  if (!zoneTest) return numbers.map((fault) => ofScenario(name, fault))
  const { trial } = zoneTest
  return [
    {
      name,
      kind: troubleOf(trial) ?? (trial.secondFailure && 'second failure'),
      hasNoLimit: trial.hasNoLimit,
      database: clientFigures(trial),
      application: trial.application && clientFigures(trial.application),
      headroom: trial.load?.headroom ?? numbers.find(({ load }) => load?.headroom)?.load?.headroom,
      catchUp: trial.catchUp,
      isReturnKnown: trial.isReturnKnown,
      notRejoined: trial.notRejoined,
    },
  ]
}

function ofScenario(name: string, fault: FaultNumbers): MeasuredFault {
  const { writeDowntime, readDowntime, wholeAfterMs } = measured(fault)
  const application =
    fault.zones.length > 0 && fault.application ? measured(fault, 'application') : undefined
  return {
    name,
    database: { writes: writeDowntime, reads: readDowntime },
    application: application && {
      writes: application.writeDowntime,
      reads: application.readDowntime,
    },
    headroom: fault.load?.headroom,
    catchUp: fault.catchUp,
    backAfterMs: wholeAfterMs,
  }
}

function clientFigures({
  writes,
  reads,
}: Partial<Record<'writes' | 'reads', Interruption>>): ClientFigures {
  return {
    writes: writes && outageOf(writes),
    reads: reads && outageOf(reads),
    afterHeal: { writes: writes?.afterHeal, reads: reads?.afterHeal },
  }
}
