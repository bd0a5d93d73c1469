import { isDeepStrictEqual } from 'node:util'
import type { ActiveFault } from '../../../faults/active-fault.ts'
import type { PatchPlan } from '../../../faults/patch-object.ts'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { type CustomFault, customFaultSchema, pathOf } from '../../../base/model/custom-fault.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import { CONSENT } from '../../../base/model/safety-rules.ts'
import { codeOfFault } from '../../project/define-fault.ts'
import { judgeLists, namesIn } from '../../preflight/consent-lists.ts'
import {
  judgeCustomConsent,
  judgePatched,
  readPatched,
} from '../../preflight/judges/custom-faults.ts'
import { readExisting } from '../../preflight/judges/existing.ts'
import type { Run } from '../../run/run.ts'
import { isOurs } from '../../undo/tools.ts'
import type { ActionContext } from '../faults/action-context.ts'
import { causeFault } from '../faults/cause-fault.ts'
import { planObject } from './create-object.ts'
import type { OwnChange } from './own-change.ts'
import { planRollout } from './roll-out.ts'
import { planCode } from './run-code.ts'
import { type InjectOptions, withOwnChanges } from './with-own-changes.ts'
import { whyUnrestorable } from '../../preflight/outage/unhealable.ts'
import { PodAccess } from '../pods/pod-access.ts'
import { restartsBetween } from '../zone-test/restarts.ts'

/** Causes a custom fault that the scenario has declared. */
export async function causeCustomFault(
  context: ActionContext,
  given: CustomFault,
  options: InjectOptions = {},
): Promise<ActiveFault<PatchPlan>> {
  const { run, control } = context
  const fault = declaredFault(control.info.options.customFaults ?? [], given)
  const { name, changes, rollouts = [], creates = [] } = fault
  const functions = codeOfFault(given)
  if (fault.isCode && !functions) {
    throw new PreflightError(`faults.inject() got a copy of ${name}, which lacks its functions.`)
  }
  if (functions ? options.proof : options.target !== undefined) {
    throw new PreflightError(
      functions
        ? `The fault ${name} has a proof of its own, so faults.inject() takes none.`
        : `The fault ${name} has no functions, so faults.inject() takes no target.`,
    )
  }
  if (creates.length > 0 && !options.proof && !functions) {
    throw new PreflightError(
      `The fault ${name} creates an object, so faults.inject() needs a proof that it acts.`,
      {
        hint: 'Pass { proof }, a function that returns true only while the fault has its effect.',
      },
    )
  }
  if (functions || changes.some(({ namespace }) => namespace === undefined))
    context.refuseExisting()
  await context.ready()
  await clearCustomFault(run, fault)
  const own: OwnChange[] = []
  for (const object of creates) own.push(await planObject(context, object))
  for (const rollout of rollouts) own.push(await planRollout(context, rollout))
  const code = functions && (await planCode(context, name, functions, options.target))
  if (code) own.push(code)
  const subject = [
    ...changes.map((one) => pathOf({ kind: one.kind, name: one.name })),
    ...own.map((one) => one.subject),
  ].join(', ')
  const whole = withOwnChanges(
    fault,
    own,
    code ?? options,
    code && (await watchProbes(context, options.target)),
  )
  let isBack = own.length === 0
  context.atEnd(async () => {
    // Only a complete heal leaves the deployment fit for the next scenario.
    if (!isBack) context.state.markDeployment('stale')
  })
  const active = await causeFault(context, whole, subject, () => Promise.resolve(fault))
  const heal = active.heal.bind(active)
  active.heal = async (how) => {
    await heal(how)
    isBack ||= how?.waits !== false
  }
  return active
}

/**
 * A restart may undo what a fault's code has done to a server. If a liveness probe has asked for it,
 * that is the database's own answer, and the fault has lasted.
 *
 * @returns a function that says whether a probe has restarted the target, or without one any server
 */
export async function watchProbes(
  context: ActionContext,
  target: unknown,
): Promise<() => Promise<boolean>> {
  const deployment = await context.deployment()
  const { namespace } = deployment.workload
  const before = await deployment.pods()
  const named = [target, ...Object.values(target ?? {})].filter((one) => one instanceof PodAccess)
  return async () => {
    const { items } = await context.run.cluster.core.listNamespacedEvent({ namespace })
    return restartsBetween(before, await deployment.pods(), items).some(
      ({ pod, byProbe }) =>
        byProbe && (named.length === 0 || named.some(({ name }) => name === pod)),
    )
  }
}

/**
 * The declaration's own copy of a fault. Only that was planned and checked before the run.
 *
 * @throws PreflightError if the scenario declares no such fault
 */
export function declaredFault(declared: readonly CustomFault[], given: unknown): CustomFault {
  const { data } = customFaultSchema.safeParse(given)
  if (!data) throw new PreflightError('faults.inject() takes a fault that defineFault() returned.')
  const fault = declared.find((one) => isDeepStrictEqual(one, data))
  if (fault) return fault
  throw new PreflightError(`The scenario injects ${data.name}, but doesn't declare it.`, {
    hint: 'Put the same fault into the list "faults", beside its title.',
  })
}

/**
 * Checks the consent and the objects again, because they may have changed since the run began.
 *
 * @throws PreflightError if the fault may not patch them now
 */
export async function clearCustomFault(
  run: Pick<Run, 'id' | 'cluster'> & {
    readonly target: Pick<Run['target'], 'kind' | 'namespace'>
    readonly options: Pick<Run['options'], 'existing'>
  },
  fault: CustomFault,
): Promise<void> {
  const { cluster, target } = run
  const isLab = target.kind === 'lab'
  if (!isLab) {
    const { data = {} } = (await orAbsent(cluster.core.readNamespacedConfigMap(CONSENT))) ?? {}
    refuse(judgeLists(data))
    refuse(judgeCustomConsent([fault], { customFaults: namesIn(data, 'customFaults') })[0])
  }
  const patched = await readPatched(cluster, [fault], target.namespace)
  const existing = await readExisting(cluster, Object.values(run.options.existing ?? {}))
  refuse(judgePatched(patched, existing)[0])
  const why = await whyUnrestorable(cluster, patched)
  if (why !== undefined) {
    throw new PreflightError(`The custom fault ${fault.name} could not be undone: ${why}.`, {
      hint: 'Exempt its own namespace from that webhook.',
    })
  }
  for (const { change, ref, found } of patched) {
    if (change.namespace !== undefined) continue
    if (found && isOurs(found, { uid: undefined, isLab, runId: run.id })) continue
    throw new PreflightError(
      `The custom fault ${fault.name} can't patch ${pathOf(ref)}: the run has not deployed it.`,
      { hint: 'For an object of somebody else, give the change a namespace.' },
    )
  }
}

function refuse(refusal: Refusal | undefined): void {
  if (refusal) throw new PreflightError(refusal.text, { hint: refusal.todo })
}
