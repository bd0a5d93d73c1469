import type { ScenarioControl } from '../worker/conduct.ts'
import type { Run } from '../run/run.ts'
import {
  type CheckFailedError,
  InconclusiveError,
  PreflightError,
} from '../../base/model/errors.ts'
import type { BarChart, Evidence, Measure } from '../../base/model/scenario.ts'
import { refuse } from '../worker/assertions/refuse-habit.ts'
import { withoutOtherOptions } from '../worker/intercept-calls.ts'

/** The result of a check. It passed if nothing is wrong and nothing is unknown. */
export interface Findings extends Pick<Evidence, 'lookedAtMs' | 'isAboutThePast'> {
  /** How many things it looked at, such as rows or pods. With none, it proves nothing. */
  readonly examined?: number
  /** The reasons why the check fails, as sentences. */
  readonly wrong: readonly string[]
  /** The things that could not be found out, as sentences. */
  readonly unknown?: readonly string[]
  /** Whether a busy machine can be the reason for them. */
  readonly mayBeLoad?: boolean
  /** One sentence about what was seen, for a check that passes. */
  readonly summary: string
  /** Advice for a check that fails. */
  readonly hint?: string
  readonly data?: Readonly<Record<string, unknown>>
  readonly measures?: readonly Measure[]
  readonly chart?: BarChart
}

type CheckFailedClass = new (
  message: string,
  options: { hint?: string; evidence?: Readonly<Record<string, unknown>> },
) => CheckFailedError

/**
 * Keeps the findings of a check as evidence, and ends the scenario if the check failed.
 *
 * @param check name for reports: `stays pending`
 * @param failure thrown when something is wrong
 * @throws InconclusiveError when something is unknown
 */
export function conclude(
  control: Pick<ScenarioControl, 'evidence'>,
  check: string,
  failure: CheckFailedClass,
  findings: Findings,
): void {
  const { wrong, unknown = [], mayBeLoad = false, summary, hint, data, measures = [] } = findings
  const { chart, examined, lookedAtMs, isAboutThePast } = findings
  const verdict = wrong.length > 0 ? 'false' : unknown.length > 0 ? 'unknown' : 'true'
  const said = { true: [summary], false: wrong, unknown }[verdict].join(' ')
  control.evidence({
    check,
    verdict,
    summary: said,
    ...(examined === undefined ? {} : { examined }),
    ...(lookedAtMs === undefined ? {} : { lookedAtMs }),
    ...(isAboutThePast && { isAboutThePast }),
    ...(data === undefined ? {} : { data }),
    ...(measures.length === 0 ? {} : { measures }),
    ...(chart === undefined ? {} : { chart }),
  })
  if (verdict === 'true') return
  const options = {
    ...(hint === undefined ? {} : { hint }),
    ...(data === undefined ? {} : { evidence: data }),
  }
  if (verdict === 'false') throw new failure(said, options)
  throw new InconclusiveError(said, { ...options, mayBeLoad })
}

/** Keeps the findings of all these checks. Then the first failure ends the scenario, or else a doubt. */
export function concludeAll(
  control: Pick<ScenarioControl, 'evidence'>,
  checks: readonly (readonly [check: string, failure: CheckFailedClass, findings: Findings])[],
): void {
  const errors: unknown[] = []
  for (const check of checks) {
    try {
      conclude(control, ...check)
    } catch (error) {
      errors.push(error)
    }
  }
  if (errors.length === 0) return
  throw errors.find((error) => !(error instanceof InconclusiveError)) ?? errors[0]
}

/** A subject as a scenario gets it: with the checks that `expect()` offers. */
export type Checked<Subject, Checks> = Subject & { readonly checks: Checks }

/** Gives a subject its checks, so that it need not import them. */
export function withChecks<Subject extends object, Checks>(
  subject: Subject,
  Checks: new (subject: NoInfer<Subject>) => Checks,
): Checked<Subject, Checks> {
  return Object.assign(subject, { checks: new Checks(subject) })
}

/** A step's text that says something about the subject of the checks, without naming it. */
const PREDICATE = /^(is|are|be|have|go on|keep|lose|stall|stays|read back) /

/** The base of all classes of checks. A check declares its arguments by `withOptions`. */
export abstract class Expectations {
  readonly #control: Pick<ScenarioControl, 'evidence'>
  readonly #run: Run
  readonly #subject: { readonly subject?: string }

  /** @param subject of the steps on the timeline: `pod/cassandra-0` */
  constructor(
    { control, run }: { readonly control: Pick<ScenarioControl, 'evidence'>; readonly run: Run },
    subject?: string,
  ) {
    this.#control = control
    this.#run = run
    this.#subject = subject === undefined ? {} : { subject }
    withoutOtherOptions(this)
  }

  /** A check can fail for many reasons, so its failure would prove nothing. */
  protected get not(): never {
    return refuse(
      new PreflightError("The checks of a fixture have no opposite, so .not doesn't work.", {
        hint: 'Use a check that states what does happen, or assert on a value, such as the rows of query().',
      }),
    )
  }

  /**
   * Makes a check, as one step of the timeline; see `conclude`.
   *
   * @param name for reports, and for the timeline unless a second text is given for that
   */
  protected async check(
    name: string | readonly [name: string, step: string],
    failure: CheckFailedClass,
    find: () => Findings | Promise<Findings>,
  ): Promise<void> {
    const [check, step] = typeof name === 'string' ? [name, name] : name
    const { subject = '' } = this.#subject
    const text = PREDICATE.test(step)
      ? step
      : `check${subject.includes('/') ? ` ${subject.replace('/', ' ')}` : ''}: ${step}`
    await this.step(text, async () => conclude(this.#control, check, failure, await find()))
  }

  /** Shows some work on the timeline. */
  protected async step(given: string, work: () => void | Promise<void>): Promise<void> {
    const { subject = 'cluster' } = this.#subject
    const who = subject.includes('/') ? subject.replace('/', ' ') : `the ${subject}`
    const text = PREDICATE.test(given)
      ? `check that ${who} ${given.replace(/^be /, 'are ')}`
      : given.replace(/^(?=(all )?\w+ are )/, 'check that ')
    await this.#run.timeline.span('step', { ...this.#subject, text }, async () => work())
  }
}
