import { existingLogin } from '../../../discovery/existing/existing-login.ts'
import { findLosses, type FoundLoss } from '../../../discovery/existing/losses/find-losses.ts'
import { type Cluster, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import type { ExistingDatabase } from '../../../base/model/existing-database.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import { CONSENT, EDIT_CONSENT } from '../../../base/model/safety-rules.ts'
import type { FaultName } from '../../../base/model/scenario.ts'
import { allDatabases } from '../../../discovery/recognition/known-databases.ts'
import { cleanLine } from '../../../base/std/text.ts'
import type { Risk } from '../../../base/model/risk.ts'
import { allHazards } from '../../../discovery/rules/hazards/shown-losses.ts'
import { hideSecrets } from '../../../base/std/known-secrets.ts'
import { type ConsentData, judgeLists, namesIn } from '../consent-lists.ts'
import { shellWord } from '../../../base/std/shell-word.ts'

/** The time in which a healthy server must say how it keeps its data. */
export const INSPECTION_MS = 30_000

export interface LossJudgement {
  readonly refusals: readonly Refusal[]
  readonly notes: readonly string[]
}

/** A cordon leaves running pods alone. After any other fault a server may restart or be replaced. */
export function canDestroy(faults: readonly FaultName[]): boolean {
  return faults.some((fault) => fault !== 'cordon-zone')
}

/**
 * Refuses running databases that would lose more than recent writes, unless the consent accepts
 * that. A server that gives no answer gets only a note, because a run first waits until all are
 * healthy, and asks again before each fault.
 */
export async function judgeLosses(
  cluster: Cluster,
  databases: readonly ExistingDatabase[],
  faults: readonly FaultName[],
): Promise<LossJudgement> {
  const refusals: Refusal[] = []
  const notes: string[] = []
  for (const found of canDestroy(faults) ? databases : []) {
    const facts = allDatabases().find(({ name }) => name === found.database)
    if (!facts) throw new Error(`No database is called ${found.database}.`)
    const login = await existingLogin(cluster, found)
    const question = { found, facts, login, faults, timeoutMs: INSPECTION_MS }
    const { losses, silent, isInspected } = await findLosses(cluster, question)
    const judged = await judgeByConsent(cluster, found.name, losses)
    const unchecked = `Not checked: what a restart would destroy in ${found.name}`
    refusals.push(...judged.refusals)
    notes.push(
      ...judged.notes,
      ...silent.map(({ pod, why }) =>
        shown(`${unchecked}, on ${pod}: ${why}. A run asks again before each fault.`),
      ),
      ...(isInspected ? [] : [`${unchecked}, because its driver has no inspect().`]),
    )
  }
  return { refusals, notes }
}

/** Reads the consent as it is now. The lab needs one only for this. */
export async function judgeByConsent(
  cluster: Cluster,
  database: string,
  losses: readonly FoundLoss[],
): Promise<LossJudgement> {
  if (losses.length === 0) return { refusals: [], notes: [] }
  const consent = await orAbsent(cluster.core.readNamespacedConfigMap(CONSENT))
  return judgeAccepted(database, losses, consent && (consent.data ?? {}))
}

/** @param consent undefined if the cluster has none */
export function judgeAccepted(
  database: string,
  losses: readonly FoundLoss[],
  consent: ConsentData | undefined,
): LossJudgement {
  const invalid = consent && judgeLists(consent)
  if (invalid) return { refusals: [invalid], notes: [] }
  const entryOf = ({ id }: FoundLoss): string => `${database}:${id}`
  const accepted = acceptedLossesIn(consent, database)
  const open = losses.filter(({ id }) => !accepted.includes(id))
  const notes = sentences(losses.filter((loss) => !open.includes(loss))).map(
    (text) => `The consent accepts this loss in ${database}. ${text}`,
  )
  if (open.length === 0) return { refusals: [], notes }
  const fixes = [...new Set(open.map(({ fix }) => fix))].join(' ')
  const refusal = {
    check: 'data loss',
    text: `A fault could destroy more than recent writes in ${database}. ${sentences(open).join(' ')}`,
    todo: `${shown(fixes)} ${howToAccept(open.map(entryOf), consent)}`,
  }
  return { refusals: [refusal], notes }
}

/** Follows the advice on how to prevent these losses. */
export function howToAccept(losses: readonly string[], consent: ConsentData | undefined): string {
  const entries = [...new Set(losses)].join(',')
  const how = consent
    ? EDIT_CONSENT
    : `kubectl create namespace ${CONSENT.namespace}; kubectl -n ${CONSENT.namespace} create configmap ${CONSENT.name} --from-literal=acceptedLosses=${shellWord(entries)}`
  return `Or, if its owner accepts the loss, add ${entries} to "acceptedLosses" in the consent: ${how}`
}

/** The ids of the losses that the consent accepts for a database. */
export async function readAcceptedLosses(cluster: Cluster, database: string): Promise<string[]> {
  const { data = {} } = (await orAbsent(cluster.core.readNamespacedConfigMap(CONSENT))) ?? {}
  return acceptedLossesIn(data, database)
}

/** Does the same for a consent that was read. An invalid one accepts nothing. */
export function acceptedLossesIn(consent: ConsentData | undefined, database: string): string[] {
  if (!consent || judgeLists(consent)) return []
  const prefix = `${database}:`
  const named = namesIn(consent, 'acceptedLosses').flatMap((entry) =>
    entry.startsWith(prefix) ? entry.slice(prefix.length) : [],
  )
  const covered = allHazards().filter(({ atWorst }) => named.some((id) => id === atWorst))
  return [...named, ...covered.map(({ id }) => id)]
}

/** One risk for each kind of loss. It names no zone, so no trial clears it. */
export function risksOfLosses(losses: readonly FoundLoss[], accepted: readonly string[]): Risk[] {
  return Array.from(
    Map.groupBy(losses, ({ id }) => id),
    ([id, same]) => ({
      id,
      severity: allHazards().find((hazard) => hazard.id === id)?.severity ?? 'high',
      reason: sentences(same).join(' '),
      fix: shown([...new Set(same.map(({ fix }) => fix))].join(' ')),
      ...(accepted.includes(id) && { isAccepted: true }),
    }),
  )
}

/** Says each loss once, with all the pods that have it. */
function sentences(losses: readonly FoundLoss[]): string[] {
  return [...Map.groupBy(losses, ({ text }) => text)].map(([text, same]) => {
    const pods = [...new Set(same.flatMap(({ pod }) => pod ?? []))].join(', ')
    return shown(pods === '' ? text : `${pods}: ${text}`)
  })
}

/** The texts have names and errors that a server has sent. */
function shown(text: string): string {
  return cleanLine(hideSecrets(text))
}
