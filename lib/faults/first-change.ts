import type { Undo } from '../base/model/journal.ts'
import type { FaultContext } from './fault.ts'

/**
 * Changes with these undos only prepare a fault: timers, suspended groups, an unused ACL, and
 * zonefall's own pods. The programs in such pods begin later, with `strike`.
 */
const PREPARATIONS: ReadonlySet<Undo['kind']> = new Set([
  'delete-schedule',
  'resume-processes',
  'delete-acl',
  'delete-object',
  'thaw-nodes',
])

/** Follows an injection. Both are called for each change that the database can feel. */
export interface ChangeListener {
  /** Right before the call. */
  sending(): void
  /** @param leavesUndo false for a change that is over once it has happened, such as a deletion */
  accepted(leavesUndo: boolean): void
}

/** The context for an injection. It tells the listener of each change that isn't a preparation. */
export function withListener(context: FaultContext, listener: ChangeListener): FaultContext {
  const { log } = context
  let confirmed: Promise<void> | undefined
  const confirm = (): Promise<void> | undefined => (confirmed ??= context.confirm?.())
  const told = async <T>(call: () => Promise<T>, leavesUndo = true): Promise<T> => {
    listener.sending()
    const value = await call()
    listener.accepted(leavesUndo)
    return value
  }
  return {
    ...context,
    preparations: log,
    strike: async (call) => {
      await confirm()
      return told(call)
    },
    log: {
      change: async (what, call) => {
        const { kind } = what.undo
        if (PREPARATIONS.has(kind)) return log.change(what, call)
        await confirm()
        return log.change(what, () => told(call, kind !== 'none'))
      },
      undone: (id) => log.undone(id),
      pending: () => log.pending(),
    },
  }
}

/** Makes a change that the database can feel, if it isn't a `log.change` of its own. */
export function strike<T>(context: FaultContext, call: () => Promise<T>): Promise<T> {
  return context.strike ? context.strike(call) : call()
}
