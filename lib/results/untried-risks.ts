import { mayApplyTo, type Risk } from '../model/risk.ts'
import type { ZoneTest, ZoneTrial } from '../model/zone-trial.ts'
import { formatDuration } from '../report/text.ts'
import { RESTARTS_WITHOUT_ZONE } from '../rules/probe-rules.ts'
import { listOf } from '../std/list-of.ts'

/** A risk that stands between the trials and "survives". */
export interface UntriedRisk {
  readonly id: string
  /** The risk, and what the trials lacked, as sentences. */
  readonly text: string
}

/**
 * The one rule about luck: a high risk that no trial has cleared makes the answer unknown.
 *
 * @param tests those of lost zones; a sick zone clears no risk
 * @param onlyZone leaves out the risks that are not about this zone
 */
export function untriedRisks(tests: readonly ZoneTest[], onlyZone?: string): UntriedRisk[] {
  const open = tests
    .flatMap((test) => test.risks.filter((risk) => mustBeTried(risk, test)))
    .filter((risk) => onlyZone === undefined || zonesOf(risk)?.includes(onlyZone) !== false)
    .filter((risk) => !tests.some((test) => clears(test, risk)))
    .map((risk) => ({
      id: risk.id,
      text: `No trial cleared the risk ${risk.id}. ${risk.reason}${whyNot(risk, tests)}`,
    }))
    .concat(tests.flatMap(({ trial }) => killedContainers(trial)))
  return open.filter(({ id }, at) => open.findIndex((other) => other.id === id) === at)
}

/** The kubelet waits longer before each restart, up to five minutes, so a longer outage would be worse. */
function killedContainers({ zone, survived, restarts = [] }: ZoneTrial): UntriedRisk[] {
  const killed = restarts.find(({ byProbe }) => byProbe)
  if (!killed || survived !== true) return []
  const text = `Without ${zone}, the liveness probe of container ${killed.container} failed in ${killed.pod}. Clients were served in time, but a longer outage can restart it again and again.`
  return [{ id: RESTARTS_WITHOUT_ZONE.id, text }]
}

/** A lesser risk counts too if a failover or another placement would make it a high one. */
function mustBeTried(risk: Risk, { primaryZones }: ZoneTest): boolean {
  if (risk.severity === 'high' || risk.needsLuck === true) return true
  // The runs of the releases name neither the zones that can have the primary nor what a risk needs.
  if (!primaryZones) return risk.id === 'operator-in-one-zone' && risk.severity === 'medium'
  return primaryZones.some((zone) => zone === risk.needs?.primaryIn)
}

function zonesOf({ zones, needs }: Risk): readonly string[] | undefined {
  return needs?.primaryIn === undefined ? zones : [needs.primaryIn]
}

function clears({ trial, risks }: ZoneTest, risk: Risk): boolean {
  const { id, effect, needs: { primaryIn, darkMs = 0 } = {} } = risk
  if (trial.survived !== true || risk.needsLuck === true) return false
  if (trial.darkMs < darkMs || sparedPods(risk, trial).length > 0) return false
  if (primaryIn !== undefined) return trial.zone === primaryIn && trial.primary !== undefined
  // A risk can move with the primary or with a new deployment, so the trial must have had it too.
  const hadIt = risks.some(
    (own) => own.id === id && own.severity === 'high' && own.zones?.includes(trial.zone),
  )
  // Lost writes pass only within the goal rpo. A trial that lost none has measured nothing.
  if (effect === 'data-loss') {
    return hadIt && trial.fault === 'zone-partition' && Boolean(trial.loss?.lost)
  }
  return hadIt && mayApplyTo(risk, trial.zone)
}

function sparedPods({ needs }: Risk, { nodes = [] }: ZoneTrial): string[] {
  return (needs?.pods ?? []).filter(({ node }) => !nodes.includes(node)).map(({ name }) => name)
}

function whyNot(risk: Risk, tests: readonly ZoneTest[]): string {
  const trials = tests.map(({ trial }) => trial).filter(({ zone }) => zonesOf(risk)?.includes(zone))
  const spared = trials[0] ? sparedPods(risk, trials[0]) : []
  if (spared.length > 0) return ` The faults spared ${listOf(spared)}, on nodes out of scope.`
  const { darkMs = 0 } = risk.needs ?? {}
  return darkMs > 0 ? ` It takes an outage of ${formatDuration(darkMs)} to try that.` : ''
}
