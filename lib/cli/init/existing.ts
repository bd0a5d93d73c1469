import { loadSettings } from '../../runner/config/load-settings.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { ExistingDatabase } from '../../base/model/existing-database.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { discover } from '../../runner/plan/discover.ts'

/**
 * Finds the database of `init --existing` as a run will.
 *
 * @throws PreflightError also if it shares a namespace with the runs
 */
export async function findForInit(
  asked: string,
  { kind: target, kubeconfig, context }: TargetDescription,
  runsNamespace: string,
): Promise<ExistingDatabase> {
  // The settings name the context of runs, and this may be the administrator's.
  const settings = { ...(await loadSettings()), context }
  const { found } = await discover(asked, { target, kubeconfig, context, settings })
  const { namespace } = found.pods
  if (namespace === CONSENT.namespace) {
    throw new PreflightError(
      `Runs with permissions in the namespace of ${found.name} could change their own consent.`,
    )
  }
  if (namespace === runsNamespace) {
    throw new PreflightError(`Runs need another namespace than that of ${found.name}.`, {
      hint: 'They may start privileged pods and delete volumes in theirs. Name another with --namespace.',
    })
  }
  return found
}
