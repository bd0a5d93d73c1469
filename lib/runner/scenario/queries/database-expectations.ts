import { z } from 'zod'
import { withOptions } from '../../../base/model/call-options.ts'
import { AvailabilityError } from '../../../base/model/errors.ts'
import { pollOrLast } from '../../../base/std/poll.ts'
import { formatDuration } from '../../../base/std/text.ts'
import { timeLimitMs } from '../../worker/assertions/time-limit.ts'
import { Expectations } from '../checks.ts'
import { DATABASE_UP } from '../clients/phases.ts'
import type { ScenarioContext } from '../context.ts'
import { readinessProblems } from '../deployment/steady-state.ts'

/** Checks of the fixture `database`. */
export class DatabaseExpectations extends Expectations {
  readonly #context: ScenarioContext

  constructor(context: ScenarioContext) {
    super(context, 'database')
    this.#context = context
    withOptions(this, { toBeHealthy: [0, { withinSeconds: z.number().optional() }] })
  }

  /**
   * Waits until all pods of the manifests are Ready, and the servers say that every member has joined.
   * It fails after five minutes, or after `withinSeconds`.
   */
  async toBeHealthy(options: { readonly withinSeconds?: number } = {}): Promise<void> {
    const context = this.#context
    const budgetMs = timeLimitMs('withinSeconds', options.withinSeconds, 'ringUp')
    const deployment = await context.deployment()
    const { database } = deployment
    const summary = 'All pods are Ready, and the servers report no problem.'
    await this.check(['database is healthy', 'is healthy'], AvailabilityError, async () => {
      const problems = await pollOrLast(
        { what: 'the database to be healthy', budget: 'ringUp', budgetMs, intervalMs: 1000 },
        async () =>
          (await readinessProblems(context.run, deployment)) ??
          (await database.problems(context, deployment)) ??
          [],
        ({ length }) => length === 0,
      )
      const lead = `The database was not healthy within ${formatDuration(budgetMs)}.`
      const { length: examined } = await deployment.pods()
      return { wrong: problems.length === 0 ? [] : [lead, ...problems], examined, summary }
    })
    context.run.timeline.emit({ kind: DATABASE_UP, subject: database.facts.name, text: summary })
  }
}
