import { type Cluster, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import { CONSENT, EDIT_CONSENT } from '../../../base/model/safety-rules.ts'
import type { TargetDescription } from '../../../base/model/target.ts'
import { type ConsentData, judgeLists, namesIn } from '../consent-lists.ts'

/** Why a run may not move the primary of a running database, by the consent as it is now. */
export async function switchoverRefusal(
  cluster: Cluster,
  { kind }: Pick<TargetDescription, 'kind'>,
  database: string,
): Promise<Refusal | undefined> {
  if (kind === 'lab') return undefined
  const consent = await orAbsent(cluster.core.readNamespacedConfigMap(CONSENT))
  return judgeSwitchover(consent?.data ?? {}, database)
}

/** The text completes the name of a skipped scenario. */
export function judgeSwitchover(consent: ConsentData, database: string): Refusal | undefined {
  const invalid = judgeLists(consent)
  if (invalid || namesIn(consent, 'switchover').includes(database)) return invalid
  return {
    check: 'consent',
    text: `needs a switchover, and the consent does not name ${database} under "switchover"`,
    todo: `If its owner agrees, add it there: ${EDIT_CONSENT}`,
  }
}

/** Says for each running database whether the run will move its primary. */
export function switchoverNotes(
  consent: ConsentData,
  databases: readonly { readonly name: string }[],
): string[] {
  return databases.map(({ name }) =>
    judgeSwitchover(consent, name)
      ? `The consent does not name ${name} under "switchover". If it has a primary, a zone is tried with the primary only if a failover puts it there.`
      : `If ${name} has a primary, the run moves it into each zone by a switchover, and does not move it back.`,
  )
}
