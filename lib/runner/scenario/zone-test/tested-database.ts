import type { Cause, Risk } from '../../../base/model/risk.ts'
import type { ZoneTest } from '../../../base/model/zone-trial.ts'
import type { Diagnosis } from '../../../verdict/trial/record.ts'
import type { ClientsDatabase } from '../clients/install-clients.ts'
import type { ScenarioContext } from '../context.ts'
import type { ClientSetting } from '../../../base/model/database-facts.ts'
import type { LoadParams } from '../clients/clients-options.ts'

/** What the servers say about themselves before a fault, and again at the trial's end. */
export interface DatabaseReview {
  /** The only pod that takes writes; absent if several do. */
  readonly primary?: string
  /** The pods that a failover could make the primary, with the present one. Absent: every member. */
  readonly candidates?: readonly string[]
  /** Set if `primary` only leads, and other pods acknowledge writes too. */
  readonly hasManyWriters?: true
  /** Risks that only the servers show. They replace a rule's risk with the same id. */
  readonly risks: readonly Risk[]
  /** The ids of the rules that the servers have settled, so that the objects' risks no longer count. */
  readonly answered?: readonly string[]
  readonly conditions: ZoneTest['conditions']
  /** What stood in for keyspaces or topics that the servers don't have. Each follows "assumes that". */
  readonly assumes?: readonly string[]
  /** Why a trial that goes well still doesn't prove that the user's data survives. */
  readonly doubts?: readonly string[]
}

/** The options of a scenario's clients that override the settings of the same names. */
export type ClientChoices = Pick<LoadParams, ClientSetting>

export interface PreparedClients extends ClientsDatabase, Pick<ZoneTest, 'addresses'> {
  /** Ends the sentence that names the addresses: `, at QUORUM.` */
  readonly usage?: string
}

/** How a database has come out of a fault. */
export interface EndState {
  /** It had one primary, and did not become whole again. */
  readonly mayHaveTwoPrimaries: boolean
}

/** What the test of each zone needs of a database. Nothing here may improve the deployment. */
export interface TestedDatabase {
  /** Whether it spreads keys over its pods, so that clients must write many keys at once. */
  readonly isSharded: boolean
  review(context: ScenarioContext): Promise<DatabaseReview>
  /**
   * Returns when this candidate is the only primary, and the database is whole.
   *
   * @throws UnmetNeedError if this deployment has no way to switch over, or the consent doesn't allow it
   * @throws InconclusiveError if the switchover failed
   */
  promote?(context: ScenarioContext, pod: string): Promise<void>
  /** The pods that answer as the primary now. Where several may, only one of them. */
  leaders?(context: ScenarioContext): Promise<readonly string[]>
  /** Chooses the addresses that an application would use. Only a scenario has `choices`. */
  prepareClients(context: ScenarioContext, choices?: ClientChoices): Promise<PreparedClients>
  /** While the zone is dark: the user's own data that can't be served until the zone is back. */
  unavailableData?(context: ScenarioContext, zone: string): Promise<readonly Cause[]>
  /** While the zone is dark and clients are not served: what the other servers give as the cause. */
  diagnose?(context: ScenarioContext, zone: string): Promise<readonly Diagnosis[]>
  /** While the zone is dark: the pods in the other zones whose servers answer. */
  answeringServers?(context: ScenarioContext, zone: string): Promise<readonly string[]>
  /** Before the last reads: waits until no more writes can be rolled back. Returns doubts about that. */
  settle?(context: ScenarioContext, state: EndState): Promise<readonly string[]>
}
