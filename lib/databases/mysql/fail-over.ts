import { promote, startReceiving, stopReceiving } from './driver/promotion.ts'
import type { LogPosition } from './driver/replication.ts'
import { InconclusiveError } from '../../base/model/errors.ts'
import { pollOrLast } from '../../base/std/poll.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import { refuseUndeclared } from '../../runner/scenario/faults/declared-faults.ts'
import { replicationProblem } from './database.ts'
import type { PodHandle } from '../../runner/scenario/pods/pod-handle.ts'
import { discardVolume } from '../../runner/scenario/volumes/discard-volume.ts'
import { connectionWith } from './connections.ts'
import { databaseSeams } from '../seams.ts'

/**
 * Makes a replica stop receiving, as if its network link were down. Only the primary then has the
 * new writes. It lasts until the scenario's end at the latest.
 */
export async function holdBack(context: ScenarioContext, pod: PodHandle): Promise<void> {
  const { deployment, name } = pod
  await context.run.timeline.span(
    'step',
    { subject: `pod/${name}`, text: 'receives nothing any more' },
    async () => {
      const replica = await connectionWith(context, deployment, name)
      context.atEnd(() => receiveAgain(context, pod))
      await context.change(deployment, `have ${name} receive nothing from its primary`, () =>
        databaseSeams(context).holdBack(() => stopReceiving(replica)),
      )
    },
  )
}

/** Makes the replica receive again. @throws SqlError when it follows no primary any more */
async function receiveAgain(context: ScenarioContext, pod: PodHandle): Promise<void> {
  await startReceiving(await connectionWith(context, pod.deployment, pod.name))
}

/**
 * Makes a replica the primary once it has applied everything that it received. Later scenarios
 * can't use the deployment any more and get another.
 *
 * @returns how much of the old primary's log it had received
 */
export async function promoteReplica(
  context: ScenarioContext,
  pod: PodHandle,
): Promise<LogPosition> {
  const { deployment, name } = pod
  const { timeline } = context.run
  context.state.isStale = true
  return timeline.span('step', { subject: `pod/${name}`, text: 'promote it' }, async () => {
    const replica = await connectionWith(context, deployment, name)
    let received: LogPosition | undefined
    await context.change(deployment, `promote ${name}`, async () => {
      await databaseSeams(context).beforePromotion(replica)
      received = await promote(replica)
    })
    if (!received) throw new InconclusiveError(`${name} was not promoted.`)
    timeline.emit({
      kind: 'database.promoted',
      subject: `pod/${name}`,
      text: `${name} takes writes; it had received until ${received.file} ${received.position}.`,
      data: { received },
    })
    return received
  })
}

/**
 * Repairs a replica that has stopped following, as an operator does. Its volume is thrown away, and
 * the next pod starts with a copy of another server's data. A replica that follows is left alone.
 *
 * The tutorial's replica can stop following after a power cut. The part of its relay log that was
 * only in memory is gone, and without `relay_log_recovery` it doesn't fetch that part again
 * (Reference Manual, 19.4.2).
 */
export async function mendReplica(context: ScenarioContext, pod: PodHandle): Promise<void> {
  refuseUndeclared(context, 'delete-pod')
  const { name, deployment } = pod
  const problem = await pollOrLast(
    { what: 'the replica to follow by itself', budget: 'stateVisible' },
    async () => (await replicationProblem(context, deployment)) ?? [],
    (problems) => problems.length === 0,
  )
  const emit = (text: string, isCloned: boolean): void => {
    context.control.evidence({
      check: 'replica is mended',
      verdict: 'true',
      summary: text,
      data: { isCloned, problem },
    })
  }
  if (problem.length === 0) {
    emit(`${name} followed again by itself.`, false)
    return
  }
  const subject = `pod/${name}`
  await context.run.timeline.span('step', { subject, text: 'clone it again' }, async () => {
    await pod.watch()
    await discardVolume(pod)
    await deployment.awaitReady(deployment.expected)
  })
  emit(`${name} did not follow by itself, and was cloned again: ${problem.join(' ')}`, true)
}
