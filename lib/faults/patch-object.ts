import type { KubernetesObject } from '@kubernetes/client-node'
import { type Cluster, explainApiError, refusalOf } from '../cluster/kube/client/cluster.ts'
import {
  changeFields,
  countReady,
  markField,
  markOf,
  type ObjectRef,
  readObject,
  valueAt,
} from '../cluster/kube/patched-object.ts'
import {
  countedIn,
  CUSTOM_FAULT,
  type CustomFault,
  fieldsOf,
  type ObjectChange,
  patchInWords,
  pathOf,
  readyAtMostOf,
} from '../base/model/custom-fault.ts'
import { InconclusiveError, PreflightError } from '../base/model/errors.ts'
import type { UndoOf } from '../base/model/journal.ts'
import { pollOrLast, until } from '../base/std/poll.ts'
import { type Fault, type FaultContext, type FaultPlan, type FaultView, newMark } from './fault.ts'

/** A change of a custom fault, with the object's state before it. */
interface PlannedChange extends ObjectRef, Pick<UndoOf<'restore-fields'>, 'uid' | 'fields'> {
  readonly action: string
  readonly readyBefore: number
  readonly readyAtMost: number
}

export interface PatchPlan extends FaultPlan {
  /** The name of the custom fault. */
  readonly fault: string
  readonly objects: readonly PlannedChange[]
}

/** Carries out a custom fault. The caller has checked that it may patch these objects. */
export const patchObject: Fault<CustomFault, PatchPlan> = {
  name: CUSTOM_FAULT,
  does: 'patches the objects that a custom fault names',
  hits: 'pods',
  reach: 'pods',
  needs: [],
  // They depend on the custom fault, so `plannedCalls` reads them from there.
  calls: [],
  closesNodesBy: 'nothing',
  trial: () => ({
    name: 'no-dns',
    does: 'scales CoreDNS to zero',
    changes: [
      {
        kind: 'Deployment',
        namespace: 'kube-system',
        name: 'coredns',
        patch: { spec: { replicas: 0 } },
      },
    ],
  }),
  hint: 'Does the patch leave more than readyAtMost? Are its pods stuck on a lost node?',
  plan: async (view, { name, changes }) => {
    const objects: PlannedChange[] = []
    for (const change of changes) objects.push(await planChange(view, change))
    const touches = objects.map((one) => `${one.kind.toLowerCase()}/${one.name}`)
    const text = `Cause ${name}: ${objects.map(({ action }) => action).join('; ')}.`
    return { subject: touches.join(', '), text, touches, fault: name, objects }
  },
  inject: async (context, { objects }) => {
    const changes: string[] = []
    for (const object of objects) changes.push(await injectChange(context, object))
    return { changes }
  },
  observe: async ({ cluster }, { fault, objects }) => {
    const counts: Record<string, number> = {}
    const sentences: string[] = []
    for (const object of objects) {
      const path = pathOf(object)
      const what = `${path} to have at most ${object.readyAtMost} ${countedIn(object.kind)}`
      await until({ what, budget: 'podGone' }, async () => {
        const reverted = await whyReverted(cluster, object)
        if (reverted !== undefined) throw new InconclusiveError(reverted)
        const { serving } = await countReady(cluster, object, object.uid)
        counts[path] = serving
        return serving <= object.readyAtMost || `it has ${serving}`
      })
      sentences.push(
        `${path} has ${counts[path]} ready ${countedIn(object.kind)}, and had ${object.readyBefore}.`,
      )
    }
    return { text: sentences.join(' '), data: { customFault: fault, ready: counts } }
  },
  endedEarly: ({ cluster }, plan) => whyEnded(cluster, plan),
  recovered: async ({ cluster }, { objects }) => {
    for (const object of objects) {
      const what = `${pathOf(object)} to have ${object.readyBefore} ready ${countedIn(object.kind)} again`
      await until({ what, budget: 'podReady' }, async () => {
        const { ready } = await countReady(cluster, object, object.uid)
        return ready >= object.readyBefore || `it has ${ready}`
      })
    }
  },
}

/** Why a change would do more than take pods or endpoints away for a while, if it would. */
export function whyUnsafe(change: ObjectChange, found: KubernetesObject): string | undefined {
  const retention = ['spec', 'persistentVolumeClaimRetentionPolicy', 'whenScaled']
  if (valueAt(found, retention) === 'Delete') {
    return 'Kubernetes would delete its claims, because of its persistentVolumeClaimRetentionPolicy'
  }
  if (change.kind === 'Service' && valueAt(found, ['spec', 'selector']) === undefined) {
    return 'it has no selector, so Kubernetes would replace its endpoints'
  }
  for (const { path, value } of fieldsOf(change.patch)) {
    const before = valueAt(found, path)
    if (typeof before === 'number' && typeof value === 'number' && value < before) continue
    if (before === undefined) continue
    const rule = typeof value === 'number' ? 'lower it' : 'add labels'
    return `${path.join('.')} is ${JSON.stringify(before)}, and a fault can only ${rule}`
  }
  return undefined
}

async function planChange(view: FaultView, change: ObjectChange): Promise<PlannedChange> {
  const { cluster } = view
  const { kind, namespace = view.namespace, name } = change
  const readyAtMost = readyAtMostOf(change)
  const ref = { kind, namespace, name }
  const path = pathOf(ref)
  const found = await readObject(cluster, ref)
  const uid = found?.metadata?.uid
  if (!found || uid === undefined) throw new InconclusiveError(`There is no ${path}.`)
  if (markOf(found) !== undefined) {
    throw new InconclusiveError(`Another fault has patched ${path}: ${markOf(found)}.`, {
      hint: 'Heal it first. If its run has ended, npx zonefall cleanup undoes it.',
    })
  }
  const unsafe = whyUnsafe(change, found)
  if (unsafe !== undefined) throw new PreflightError(`A fault can't patch ${path}: ${unsafe}.`)
  const { ready } = await pollOrLast(
    { what: `${path} to be ready`, budget: 'stateVisible' },
    () => countReady(cluster, ref, uid),
    (count) => count.ready > readyAtMost,
  )
  if (ready <= readyAtMost) {
    throw new InconclusiveError(
      `The proof would show nothing: even before the fault, ${path} has only ${ready} ready ${countedIn(kind)}.`,
    )
  }
  const fields = fieldsOf(change.patch).map((field) => {
    const before = valueAt(found, field.path)
    return {
      path: field.path,
      before: typeof before === 'number' ? before : null,
      after: field.value,
    }
  })
  const action = `set ${patchInWords(change)} in ${path}`
  return { ...ref, readyAtMost, uid, fields, action, readyBefore: ready }
}

/** @returns the id of the change in the journal */
async function injectChange(context: FaultContext, object: PlannedChange): Promise<string> {
  const { kind: objectKind, namespace, name, uid, fields, readyBefore, action } = object
  const mark = newMark(context)
  const undo = { objectKind, namespace, name, uid, fields, readyBefore, mark }
  const patch = (): Promise<void> =>
    changeFields(context.cluster, object, (found) => {
      // The answer to an earlier attempt was lost.
      if (found && markOf(found) === mark) return []
      const isAsPlanned =
        found?.metadata?.uid === uid &&
        markOf(found) === undefined &&
        fields.every(({ path, before }) => (valueAt(found, path) ?? null) === before)
      if (!isAsPlanned) {
        throw new InconclusiveError(`Somebody changed ${pathOf(object)} just before the fault.`)
      }
      return [...fields.map(({ path, after }) => ({ path, value: after })), markField(mark)]
    })
  try {
    const what = { action, undo: { kind: 'restore-fields', ...undo } } as const
    return (await context.log.change(what, patch)).id
  } catch (error) {
    if (refusalOf(error) === undefined) throw error
    throw new InconclusiveError(`The API server refused to ${action}.`, { cause: error })
  }
}

async function whyReverted(cluster: Cluster, object: PlannedChange): Promise<string | undefined> {
  const found = await readObject(cluster, object)
  const isPatched =
    found?.metadata?.uid === object.uid &&
    object.fields.every(({ path, after }) => valueAt(found, path) === after)
  return isPatched
    ? undefined
    : `Somebody reverted the patch of ${pathOf(object)} during the fault, perhaps an autoscaler, an operator or a GitOps tool.`
}

/** Why the fault doesn't act anymore, if it doesn't. */
async function whyEnded(cluster: Cluster, { objects }: PatchPlan): Promise<string | undefined> {
  try {
    for (const object of objects) {
      const reverted = await whyReverted(cluster, object)
      if (reverted !== undefined) return reverted
      const { ready } = await countReady(cluster, object, object.uid)
      if (ready <= object.readyAtMost) continue
      return `${pathOf(object)} had ${ready} ready ${countedIn(object.kind)} before the fault was healed.`
    }
    return undefined
  } catch (error) {
    // The heal must follow in any case.
    return `The API server did not say whether the fault has lasted: ${explainApiError(error)}`
  }
}
