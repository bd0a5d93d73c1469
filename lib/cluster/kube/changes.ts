import type { Undo, UndoScope } from '../../base/model/journal.ts'

/**
 * A log in which changes to the cluster are noted before they are made, such as the engine's
 * journal. The type is here because manifests and faults make changes, and their code must not
 * depend on the engine.
 */
export interface ChangeLog {
  change<T>(
    what: {
      readonly scenario?: string
      readonly scope?: UndoScope
      /** One sentence, such as `cordon node ip-10-0-1-10`. */
      readonly action: string
      readonly undo: Undo
    },
    change: () => Promise<T>,
  ): Promise<{ readonly id: string; readonly value: T }>
  undone(id: string): void
  /** All changes that are not undone yet. */
  pending(): readonly { readonly id: string; readonly undo: Undo }[]
}

/** A receiver of events, such as the engine's timeline. */
export interface EventSink {
  emit(event: {
    readonly kind: string
    readonly subject?: string
    readonly text?: string
    readonly data?: Readonly<Record<string, unknown>>
  }): void
}

/** The undo for an object of the core API that was made: deletes it, and waits until it is gone. */
export function deletionOf(objectKind: string, namespace: string, name: string): Undo {
  return { kind: 'delete-object', apiVersion: 'v1', objectKind, namespace, name, awaitGone: true }
}
