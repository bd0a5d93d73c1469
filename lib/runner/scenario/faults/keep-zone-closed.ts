import { setTimeout as delay } from 'node:timers/promises'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { NOTICE } from '../../../base/model/timeline.ts'
import { messageOf } from '../../../base/std/message-of.ts'
import { ZONE_LABEL } from '../../../cluster/kube/volume-affinity.ts'
import { liveZones } from '../../../cluster/targets/live-zones.ts'
import { cordonNodes } from '../../../faults/cordon-zone.ts'
import type { AnyFault, FaultEffect, FaultPlan } from '../../../faults/fault.ts'
import type { GuardContext } from './guard-context.ts'

/** A new node takes no pods until it is Ready, which takes several times as long. */
const INTERVAL_MS = 500

interface Limits {
  /** Aborted before the heal. */
  readonly over: AbortSignal
  /** Throws if the fault may not hit the nodes that the zone has now. */
  readonly refuse: () => Promise<unknown>
}

/**
 * Cordons the nodes in scope that join a cordoned zone. Otherwise the zone would be open again as
 * soon as its group grows or replaces a node. If a node may have stayed open, the scenario is unknown.
 *
 * @returns the effect, whose list of changes grows, so that the heal opens the new nodes too
 */
export function keepZoneClosed<Effect extends FaultEffect>(
  context: GuardContext,
  fault: Pick<AnyFault, 'closesNodesBy' | 'reach'>,
  { touches }: FaultPlan,
  effect: Effect,
  { over, refuse }: Limits,
): Effect {
  const zone = touches.find((item) => item.startsWith('zone/'))?.slice('zone/'.length)
  if (fault.closesNodesBy !== 'cordon' || fault.reach === 'cluster' || zone === undefined)
    return effect
  const { faultContext, run } = context
  const changes = [...effect.changes]
  // The planned nodes stay open if somebody opens them: that person wants the fault to end.
  const known = new Set(touches)
  const tell = (text: string): void => run.timeline.emit({ kind: NOTICE, text })
  const spoil = (what: string, error: unknown): void => {
    if (over.aborted) return
    const text = `${what} ${messageOf(error)}`
    tell(text)
    context.control.spoil?.(new InconclusiveError(text, { cause: error }))
  }

  const close = async (name: string): Promise<void> => {
    await refuse()
    if (over.aborted) return
    const made = await cordonNodes(faultContext, [{ name, wasUnschedulable: false }])
    if (over.aborted) return faultContext.takeBack(made)
    changes.push(...made)
    tell(`Node ${name} has joined the zone ${zone}, and is cordoned too.`)
  }
  const closeNew = async (): Promise<void> => {
    const joined = [...(await context.hub()).state('node')]
      .filter(([, { metadata }]) => metadata.labels?.[ZONE_LABEL] === zone)
      .flatMap(([name]) => (known.has(`node/${name}`) ? [] : name))
    if (joined.length === 0) return
    const inScope = await liveZones(run.cluster, run.target, faultContext.aws)
    for (const name of joined) {
      known.add(`node/${name}`)
      if (!inScope.some(({ nodes }) => nodes.some((node) => node.name === name))) continue
      await close(name).catch((error: unknown) =>
        spoil(`The new node ${name} of the zone ${zone} stays open.`, error),
      )
    }
  }
  const keepClosing = async (): Promise<void> => {
    while (await delay(INTERVAL_MS, true, { signal: over }).catch(() => false)) await closeNew()
  }
  // The clients have already repeated their requests, so an error here is a lasting one.
  const closing = keepClosing().catch((error: unknown) =>
    spoil(`New nodes of the zone ${zone} may stay open.`, error),
  )
  context.atEnd(() => closing)
  return { ...effect, changes }
}
