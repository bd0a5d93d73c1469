import type { ScenarioInfo, ScenarioResult } from '../base/model/scenario.ts'
import type { RunSummary } from '../base/model/summary.ts'

/** A step of bring-up, tear-down or a scenario. The same `id` begins and ends. */
export interface StepEvent {
  readonly id: string
  readonly text: string
  readonly state: 'begin' | 'end' | 'fail'
  /** Id of the scenario that the step belongs to; absent if it belongs to no running scenario. */
  readonly scenario?: string
  /** Milliseconds; default: measured here. */
  readonly elapsedMs?: number
}

/** Shows the progress of a run to a person, or in a log. */
export interface Reporter {
  step(event: StepEvent): void
  /**
   * Shows the progress of the step with this `id`. Without one, it is the newest step that has not
   * ended, of a scenario or of the run.
   */
  progress(event: Pick<StepEvent, 'text' | 'scenario'> & { readonly id?: string }): void
  scenarioStarted(info: Pick<ScenarioInfo, 'id' | 'title'> & Partial<ScenarioInfo>): void
  /** @param isQuiet prints nothing, because a message says it */
  scenarioFinished(result: ScenarioResult, isQuiet?: boolean): void
  /** Shows how far the whole run is. On a terminal, it replaces the last such text. */
  status(text: string): void
  message(text: string): void
  /**
   * Prints the problems, the verdict, the report's path and, as the last line, the counts.
   *
   * @param reportDir the run's folder; default `reports/<run id>`
   */
  finish(summary: RunSummary, reportDir?: string): void
}
