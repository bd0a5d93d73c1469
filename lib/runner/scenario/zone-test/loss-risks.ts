import {
  findLosses,
  type LossQuestion,
  silentLosses,
} from '../../../discovery/existing/losses/find-losses.ts'
import type { Risk } from '../../../base/model/risk.ts'
import { INSPECTION_MS, readAcceptedLosses, risksOfLosses } from '../../preflight/judges/losses.ts'
import type { ScenarioContext } from '../context.ts'
import type { Deployment } from '../deployment/deployment.ts'
import { setupOf } from '../deployment/read-setup.ts'

/** Asks the servers what a fault would destroy. The clients see only their own data, so no trial clears these risks. */
export async function lossRisks(context: ScenarioContext, deployment: Deployment): Promise<Risk[]> {
  const { cluster } = context.run
  const { found, owned, workload, access, podSet, database } = deployment
  const question: LossQuestion = {
    found: found ?? { pods: podSet, companions: [], workload, access },
    servers: await deployment.pods(),
    setup: setupOf(context.state.file),
    facts: database.facts,
    login: await deployment.login(),
    faults: context.control.info.options.faults ?? [],
    timeoutMs: INSPECTION_MS,
  }
  const first = await findLosses(cluster, question)
  // One broken port forward must not make the answer unknown.
  const { losses, silent } = first.silent[0] ? await findLosses(cluster, question) : first
  const all = [...losses, ...silentLosses(silent)]
  const hasConsent = found && !owned && all.length > 0
  return risksOfLosses(all, hasConsent ? await readAcceptedLosses(cluster, found.name) : [])
}
