import { hasApplied, logPosition } from './driver/replication.ts'
import { AvailabilityError, DataLossError } from '../../base/model/errors.ts'
import { budgetMs } from '../../base/std/budgets.ts'
import { conclude, Expectations } from '../../runner/scenario/checks.ts'
import type { Deployment } from '../../runner/scenario/deployment/deployment.ts'
import type { Messages } from './messages.ts'
import type { PodHandle } from '../../runner/scenario/pods/pod-handle.ts'
import { mysqlHosts } from './hosts.ts'
import { connectionWith } from './connections.ts'
import { findPrimary } from './database.ts'

const SELECT = 'SELECT message FROM test.messages'

/**
 * The number of connections through the Service for reads. With two servers, each serves some of
 * them.
 */
const READS = 20

/** Checks of rows in MySQL: `mysql.sayHello()`, `mysql.write(…)`. */
export class MessagesExpectations extends Expectations {
  readonly #messages: Messages

  constructor(messages: Messages) {
    super(messages.mysql.context, 'test.messages')
    this.#messages = messages
  }

  /**
   * Every one of many connections through the Service for reads finds all rows. Replicas get time to catch
   * up if the primary can say how far it is.
   */
  async toReadBack(): Promise<void> {
    const { mysql, texts } = this.#messages
    const { context } = mysql
    const deployment = await context.deployment()
    const { readsFrom } = await mysqlHosts(deployment, await findPrimary(context, deployment))
    await this.step(`read ${texts.length} rows through ${readsFrom}`, async () => {
      await this.#caughtUp()
      const answer = await (await mysql.client()).runOften(readsFrom, SELECT, READS)
      if (!answer.ok) {
        const isRefused = answer.failure === 'unreachable'
        conclude(mysql.context.control, 'reads back', AvailabilityError, {
          wrong: isRefused ? [`Nobody serves ${readsFrom}: ${answer.said}`] : [],
          unknown: isRefused ? [] : [`A read was not answered: ${answer.said}`],
          summary: '',
        })
        return
      }
      const wrong = texts.flatMap((text) => {
        const times = answer.lines.filter((line) => line === text).length
        return times >= READS ? [] : [`“${text}” was read ${times} times of ${READS}.`]
      })
      const summary = `${texts.length} rows were read on each of ${READS} connections.`
      conclude(mysql.context.control, 'reads back', DataLossError, { wrong, summary })
    })
  }

  /** Each server has all rows in its own storage. */
  async toBeOnEveryServer(): Promise<void> {
    const { mysql, texts } = this.#messages
    const { context } = mysql
    const step = `${texts.length} rows are on every server`
    await this.check(['is on every server', step], DataLossError, async () => {
      const unknown = await this.#caughtUp()
      const wrong: string[] = []
      const deployment = await context.deployment()
      await context.seams.beforeReplicaReads(context, deployment)
      const pods = podsOf(deployment)
      for (const pod of pods) {
        const rows = await (await connectionWith(context, deployment, pod)).query(SELECT)
        const found = new Set(rows.map((row) => row['message']))
        const missing = texts.filter((text) => !found.has(text))
        wrong.push(...missing.map((text) => `On ${pod} the row “${text}” is missing.`))
      }
      return {
        wrong,
        unknown,
        summary: `${texts.length} rows are on each of ${pods.join(', ')}.`,
        data: { texts, pods },
        hint: 'Compare SHOW REPLICA STATUS of the replicas with the rows.',
      }
    })
  }

  /** This server has all rows, whether or not it replicates. */
  async toBeOn(pod: PodHandle): Promise<void> {
    const step = `${this.#messages.texts.length} rows are on ${pod.name}`
    await this.check([`is on ${pod.name}`, step], DataLossError, async () => {
      const missing = await this.#missingOn(pod)
      return {
        wrong: missing.map((text) => `On ${pod.name} the row “${text}” is missing.`),
        summary: `${this.#messages.texts.length} rows are on ${pod.name}.`,
      }
    })
  }

  /**
   * Counts the rows that a promoted server lacks: they were acknowledged while it received
   * nothing. Any number passes except zero, because then nothing was kept from the server.
   */
  async toHaveTheirLossMeasuredOn(pod: PodHandle): Promise<void> {
    const { texts } = this.#messages
    const step = `measure which of ${texts.length} rows ${pod.name} has not`
    await this.check(['loss is measured', step], DataLossError, async () => {
      const missing = await this.#missingOn(pod)
      return {
        wrong: [],
        unknown:
          missing.length === 0
            ? [`${pod.name} has all ${texts.length} rows, so nothing was kept from it.`]
            : [],
        summary: `${missing.length} of ${texts.length} acknowledged rows are lost: ${pod.name} never received them.`,
        data: { acknowledged: texts.length, lost: missing.length, missing },
      }
    })
  }

  async #missingOn({ name, deployment }: PodHandle): Promise<string[]> {
    const { context } = this.#messages.mysql
    await context.seams.beforeReplicaReads(context, deployment)
    const rows = await (await connectionWith(context, deployment, name)).query(SELECT)
    const found = new Set(rows.map((row) => row['message']))
    return this.#messages.texts.filter((text) => !found.has(text))
  }

  /**
   * Waits until each ready replica, from which clients may read, has applied everything that the
   * primary has written until now.
   *
   * @returns the things that could not be found out, as sentences; empty also without a primary
   */
  async #caughtUp(): Promise<string[]> {
    const { context } = this.#messages.mysql
    const deployment = await context.deployment()
    const ready = (await deployment.placements()).filter((item) => item.ready)
    if (ready.length === 0) return []
    const { pod: primary } = await findPrimary(context, deployment)
    if (!ready.some(({ pod }) => pod === primary)) return []
    const position = await logPosition(await connectionWith(context, deployment, primary))
    if (!position) return []
    const seconds = Math.round(budgetMs('replicaCatchesUp') / 1000)
    const unknown: string[] = []
    for (const { pod } of ready) {
      if (pod === primary) continue
      const replica = await connectionWith(context, deployment, pod)
      if (await hasApplied(replica, position, seconds)) continue
      unknown.push(`${pod} did not catch up with ${position.file} ${position.position}.`)
    }
    return unknown
  }
}

function podsOf(deployment: Deployment): string[] {
  return Array.from({ length: deployment.expected }, (_, ordinal) => deployment.podName(ordinal))
}
