import MEASURED from './measured-times.json' with { type: 'json' }
import type { ScenarioInfo } from './scenario.ts'

/** Times of runs on the lab. `node tools/bench/measure-times.ts` writes them into measured-times.json. */
export interface MeasuredTimes {
  /** A run's time before its first scenario. */
  readonly startSeconds: number
  /** The time to deploy a database and to delete it, by setup. */
  readonly deploySeconds: Readonly<Record<string, number>>
  readonly scenarios: Readonly<Record<string, MeasuredScenario>>
}

export interface MeasuredScenario {
  /** Without the deployment and `holdSeconds`. */
  readonly seconds: number
  /** The wait of `underLoad` for the end of its usual hold. `--hold` replaces it. */
  readonly holdSeconds?: number
  /** The next scenario has to deploy the database again. */
  readonly endsDeployment?: boolean
}

/** The total time of scenarios that run one after another. */
export interface RunTime {
  /** The time on the lab. */
  readonly typicalSeconds: number
  /** Number of scenarios without a measured or declared time. `typicalSeconds` doesn't include them. */
  readonly withoutTypicalSeconds: number
  /** An estimate for AWS, with the scenarios that have no typical time. */
  readonly onAwsSeconds: number
}

type Scenario = Pick<ScenarioInfo, 'id' | 'options' | 'heldSeconds'>

/** The estimate for a scenario without a typical time. */
const UNKNOWN_SECONDS = 600
/** EC2's states and EKS's timers take longer than the lab's. This is a guess, not a measurement. */
export const TIMES_AS_LONG_ON_AWS = 2

/** The one estimate of a run's time. The plan, the cost and the check of credentials all use it. */
export function estimateRunTime(
  scenarios: readonly Scenario[],
  measured: MeasuredTimes = MEASURED,
): RunTime {
  const each = knownSeconds(scenarios, measured)
  const known = each.filter((seconds) => seconds !== undefined)
  const start = scenarios.length === 0 ? 0 : measured.startSeconds
  const typicalSeconds = known.reduce((sum, seconds) => sum + seconds, start)
  const unknown = scenarios.filter((_, index) => each[index] === undefined)
  const all = unknown.reduce(
    (sum, { heldSeconds = 0 }) => sum + UNKNOWN_SECONDS + heldSeconds,
    typicalSeconds,
  )
  const withoutTypicalSeconds = unknown.length
  return { typicalSeconds, withoutTypicalSeconds, onAwsSeconds: all * TIMES_AS_LONG_ON_AWS }
}

/** The seconds of each scenario on the lab if they run in this order, by id. */
export function estimateEach(
  scenarios: readonly Scenario[],
  unknownSeconds: number = UNKNOWN_SECONDS,
): Map<string, number> {
  const known = knownSeconds(scenarios, MEASURED)
  return new Map(scenarios.map(({ id }, index) => [id, known[index] ?? unknownSeconds]))
}

/** Whether a scenario can use the deployment of another. */
export function deploysAlike(one: Scenario, other: Scenario): boolean {
  const key = ({ id, options }: Scenario): string =>
    JSON.stringify([setupOfId(id), options.env ?? {}])
  return key(one) === key(other)
}

export function setupOfId(id: string): string {
  return id.split('/')[0] ?? ''
}

/** A deployment counts for the scenario that makes it. A declared time includes one. */
function knownSeconds(
  scenarios: readonly Scenario[],
  measured: MeasuredTimes,
): (number | undefined)[] {
  return scenarios.map((scenario, index) => {
    const { eachZone, typicalSeconds } = scenario.options
    // The declared time of a trial includes --hold, but not the deployment that all trials share.
    const seconds = eachZone ? typicalSeconds : measuredSeconds(scenario, measured)
    if (seconds === undefined) return typicalSeconds
    const before = scenarios[index - 1]
    const isDeployed =
      before && deploysAlike(before, scenario) && !measured.scenarios[before.id]?.endsDeployment
    return seconds + (isDeployed ? 0 : (measured.deploySeconds[setupOfId(scenario.id)] ?? 0))
  })
}

function measuredSeconds(
  { id, heldSeconds }: Scenario,
  measured: MeasuredTimes,
): number | undefined {
  const { seconds, holdSeconds = 0 } = measured.scenarios[id] ?? {}
  return seconds === undefined ? undefined : seconds + (heldSeconds ?? holdSeconds)
}
