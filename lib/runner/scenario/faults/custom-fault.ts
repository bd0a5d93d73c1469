import { isDeepStrictEqual } from 'node:util'
import type { ActiveFault } from '../../../faults/active-fault.ts'
import { type PatchPlan, patchObject, whyEnded } from '../../../faults/patch-object.ts'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { type CustomFault, customFaultSchema, pathOf } from '../../../base/model/custom-fault.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import { CONSENT } from '../../../base/model/safety-rules.ts'
import { judgeLists, namesIn } from '../../preflight/consent-lists.ts'
import {
  judgeCustomConsent,
  judgePatched,
  readPatched,
} from '../../preflight/judges/custom-faults.ts'
import { readExisting } from '../../preflight/judges/existing.ts'
import type { Run } from '../../run/run.ts'
import { isOurs } from '../../undo/tools.ts'
import type { ScenarioContext } from '../context.ts'
import { causeFault } from './cause-fault.ts'

/** Causes a custom fault that the scenario has declared. */
export async function causeCustomFault(
  context: ScenarioContext,
  given: CustomFault,
): Promise<ActiveFault<PatchPlan>> {
  const { run, control } = context
  const fault = declaredFault(control.info.options.customFaults ?? [], given)
  if (fault.changes.some(({ namespace }) => namespace === undefined)) context.refuseExisting()
  const subject = fault.changes.map(({ kind, name }) => pathOf({ kind, name })).join(', ')
  const active = await causeFault(context, patchObject, subject, async () => {
    await clearCustomFault(run, fault)
    return fault
  })
  let isHealed = false
  // Controllers often revert patches. Without a heal, nothing else would notice that.
  context.atEnd(async () => {
    const summary = isHealed ? undefined : await whyEnded(run.cluster, active.plan)
    if (summary) control.evidence({ check: `${fault.name} lasted`, verdict: 'unknown', summary })
  })
  return {
    ...active,
    heal: (options) => {
      isHealed = true
      return active.heal(options)
    },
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
