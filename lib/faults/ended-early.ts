import type { UndoOf, Undo } from '../base/model/journal.ts'
import { isNodeReady, readNodes } from '../cluster/kube/node-state.ts'
import type { FaultContext, FaultEffect } from './fault.ts'

/** `endedEarly` of a fault that is over once it has happened, so that nobody can cut it short. */
export function cannotEndEarly(): Promise<undefined> {
  return Promise.resolve(undefined)
}

/** The undos of one kind that are still due: those of a fault, or else all of the run. */
export function dueUndos<Kind extends Undo['kind']>(
  { log }: Pick<FaultContext, 'log'>,
  kind: Kind,
  effect?: FaultEffect,
): UndoOf<Kind>[] {
  return log
    .pending()
    .flatMap(({ id, undo }) => (!effect || effect.changes.includes(id) ? undo : []))
    .filter((undo): undo is UndoOf<Kind> => undo.kind === kind)
}

/** Says that one of these lost nodes is back, or is gone although the run has not terminated it. */
export async function cameBackEarly(
  context: FaultContext,
  lost: readonly string[],
): Promise<string | undefined> {
  const terminated = dueUndos(context, 'await-replacement').map(({ instance }) => instance.node)
  const names = lost.filter((name) => !terminated.includes(name))
  const nodes = await readNodes(context.cluster, names)
  const gone = names.filter((name) => !nodes.some(({ metadata }) => metadata?.name === name))
  if (gone.length > 0)
    return `${gone.join(', ')} left the cluster during the fault. A replacement may have brought the zone back.`
  const back = nodes.filter((node) => isNodeReady(node)).map(({ metadata }) => metadata?.name)
  return back.length === 0 ? undefined : `${back.join(', ')} came back before the fault was healed.`
}
