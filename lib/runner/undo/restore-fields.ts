import {
  changeFields,
  countReady,
  markField,
  markOf,
  readObject,
  valueAt,
} from '../../cluster/kube/patched-object.ts'
import { countedIn, pathOf } from '../../base/model/custom-fault.ts'
import type { UndoOf } from '../../base/model/journal.ts'
import { pollOrLast } from '../../base/std/poll.ts'
import type { UndoTools } from './tools.ts'

/**
 * Gives the fields of a patched object their old values, and removes the run's mark. A field that
 * somebody else has changed since stays as it is, and so does an object without the mark.
 */
export async function restoreFields(
  undo: UndoOf<'restore-fields'>,
  { cluster, signal, tell }: Pick<UndoTools, 'cluster' | 'signal' | 'tell'>,
): Promise<void> {
  const { objectKind: kind, namespace, name, uid, mark, fields, readyBefore } = undo
  const ref = { kind, namespace, name }
  const stillPatched = (found: unknown): typeof fields =>
    fields.filter(({ path, after }) => valueAt(found, path) === after)
  let isRestored = false
  await changeFields(
    cluster,
    ref,
    (found) => {
      // The mark decides, not the UID: an object that was restored from a backup has the patch too.
      if (!found || markOf(found) !== mark) return []
      const own = stillPatched(found)
      isRestored = own.length === fields.length && found.metadata?.uid === uid
      return [...own.map(({ path, before }) => ({ path, value: before })), markField(null)]
    },
    signal,
  )
  if (!isRestored) {
    const left = stillPatched(await readObject(cluster, ref)).map(({ path }) => path.join('.'))
    if (left.length === 0) return
    tell(
      `${pathOf(ref)} has the fault's value in ${left.join(', ')}, but not the run's mark. Somebody else may have set it, so it stays.`,
    )
    return
  }
  // Only briefly, because the pods may need nodes that later undos bring back.
  const { ready } = await pollOrLast(
    { what: `${pathOf(ref)} to be ready`, owner: 'undo', budget: 'stateVisible', signal },
    () => countReady(cluster, ref, uid),
    (count) => count.ready >= readyBefore,
  )
  if (ready >= readyBefore) return
  tell(
    `${pathOf(ref)} is restored. So far, ${ready} of ${readyBefore} ${countedIn(kind)} are ready.`,
  )
}
