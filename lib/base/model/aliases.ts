/**
 * Names of earlier releases that still work. The manual doesn't mention them, and
 * test/releases/released.test.ts holds them.
 */

/** Today's id of a scenario, by the id that was made of its title. */
const FORMER_IDS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'cassandra-migrated/adopt/a-statefulset-takes-over-the-copies-of-a-legacy-ring-s-volumes-the-same-cluster':
      'cassandra-migrated/adopt/by-name',
    'cassandra-migrated/adopt/claims-that-a-statefulset-makes-of-a-template-with-a-selector-find-the-labelled':
      'cassandra-migrated/adopt/by-selector',
    'cassandra-migrated/mistaken/on-copies-of-another-rack-cassandra-refuses-to-start-and-its-log-says-why':
      'cassandra-migrated/mistaken/rack',
    'cassandra-migrated/mistaken/on-copies-of-another-cluster-cassandra-refuses-to-start-and-its-log-says-why':
      'cassandra-migrated/mistaken/cluster-name',
    'cassandra-migrated/mistaken/a-statefulset-whose-template-has-another-name-makes-empty-volumes-and-looks':
      'cassandra-migrated/mistaken/template-name',
    'cassandra-migrated/mistaken/with-two-copies-swapped-the-ring-is-up-and-has-all-rows-but-its-nodes-are-not':
      'cassandra-migrated/mistaken/swapped',
    'cassandra-migrated/rates/rows-get-into-kubernetes-sooner-by-adopting-their-volumes-than-by-loading-them':
      'cassandra-migrated/rates/adopt-or-load',
    'cassandra-migrated/refused/settings-of-the-statefulset-that-its-data-refutes-are-found-beforehand-cluster':
      'cassandra-migrated/refused/settings',
    'cassandra-migrated/refused/volumes-and-claims-that-somebody-wrote-are-judged-by-the-volumes-that-there-are':
      'cassandra-migrated/refused/volumes',
    'cassandra-migrated/refused/a-claim-that-is-there-already-is-found-beforehand-for-it-has-a-volume-of-its-own':
      'cassandra-migrated/refused/existing-pvc',
    'cassandra-migrated/refused/snapshots-that-are-no-picture-of-one-moment-are-found-beforehand-one-is-missing':
      'cassandra-migrated/refused/snapshots',
    'cassandra-migrated/roll-back/a-legacy-ring-that-was-drained-and-copied-and-taken-over-by-nobody-starts-again':
      'cassandra-migrated/roll-back/restart',
    'cassandra-migrated/undrained/pods-that-start-from-copies-of-a-ring-that-still-serves-take-its-place-in-it':
      'cassandra-migrated/undrained/takeover',
    'cassandra-zone-aware/zone-outage/each-zone-is-a-rack-with-two-pods-and-whichever-goes-dark-each-key-has-a-quorum':
      'cassandra-zone-aware/zone-outage/placement',
    'cassandra-zone-aware/zone-outage/a-zone-that-takes-two-pods-with-it-leaves-every-key-its-quorum':
      'cassandra-zone-aware/zone-outage/quorum',
    'cassandra/cleanup/deleting-the-statefulset-and-then-its-claims-leaves-nothing-behind':
      'cassandra/cleanup/delete-all',
    'cassandra/clients/clients-in-every-zone-lose-nothing-while-a-pod-is-deleted-and-comes-back':
      'cassandra/clients/pod-deleted',
    'cassandra/cordon/a-pod-whose-zone-is-cordoned-waits-for-its-volume-and-the-data-stays-readable':
      'cassandra/cordon/pending',
    'cassandra/detach/a-volume-that-is-detached-under-its-database-costs-no-acknowledged-write-and-is':
      'cassandra/detach/normal',
    'cassandra/detach/a-volume-that-is-detached-by-force-under-its-database-costs-no-acknowledged':
      'cassandra/detach/forced',
    'cassandra/drain/a-disruption-budget-lets-one-zone-be-drained-and-refuses-the-second':
      'cassandra/drain/budget',
    'cassandra/failover/each-volume-is-made-where-its-claim-s-name-says-and-each-pod-runs-there':
      'cassandra/failover/placement',
    'cassandra/failover/each-row-has-a-replica-in-each-zone-and-each-of-them-serves-it-by-itself':
      'cassandra/failover/replicas',
    'cassandra/failover/a-pod-whose-zone-is-cordoned-waits-and-comes-back-as-who-it-was-with-all-rows':
      'cassandra/failover/cordon',
    'cassandra/failover/cassandra-1-comes-back-as-who-it-was-when-its-zone-opens-again':
      'cassandra/failover/cordon-1',
    'cassandra/failover/cassandra-2-comes-back-as-who-it-was-when-its-zone-opens-again':
      'cassandra/failover/cordon-2',
    'cassandra/failover/all-pods-deleted-at-once-come-back-as-who-they-were-with-all-rows':
      'cassandra/failover/all-pods',
    'cassandra/failover/deleting-the-volumes-leaves-them-all-deleting-the-claims-leaves-none':
      'cassandra/failover/cleanup',
    'cassandra/machines/a-machine-that-is-stopped-in-order-comes-back-with-its-node-its-volume-and-all':
      'cassandra/machines/stop',
    'cassandra/machines/a-machine-that-is-rebooted-brings-its-node-back-with-all-rows':
      'cassandra/machines/reboot',
    'cassandra/machines/the-volume-of-a-terminated-machine-moves-to-the-one-that-replaces-it-in-the':
      'cassandra/machines/terminate',
    'cassandra/machines/a-machine-that-lost-its-power-in-a-zone-without-capacity-comes-back-when-there':
      'cassandra/machines/no-capacity',
    'cassandra/one-rack/with-one-rack-and-two-pods-in-each-zone-a-dark-zone-takes-their-quorum-from-the':
      'cassandra/one-rack/quorum',
    'cassandra/partition/a-zone-that-is-cut-off-is-refused-quorum-the-others-are-not-and-afterwards-all':
      'cassandra/partition/quorum',
    'cassandra/partition/what-a-zone-that-was-cut-off-missed-and-nobody-kept-for-it-a-repair-brings':
      'cassandra/partition/repair',
    'cassandra/power-cut/a-pod-whose-machine-loses-its-power-is-held-not-replaced-and-comes-back-with':
      'cassandra/power-cut/held',
    'cassandra/power-cut/a-node-that-is-said-to-be-out-of-service-gives-its-volume-up-and-its-pod-waits':
      'cassandra/power-cut/out-of-service',
    'cassandra/process/a-database-that-is-killed-is-started-again-where-it-was-and-nothing':
      'cassandra/process/killed',
    'cassandra/process/a-database-that-hangs-is-seen-down-and-clients-are-served-by-the-others':
      'cassandra/process/hung',
    'cassandra/scale/a-fourth-node-joins-in-the-zone-predicted-and-leaves-its-claim-behind-when-it':
      'cassandra/scale/fourth-node',
    'cassandra/two-zones-batch/with-a-commit-log-that-is-synced-before-a-write-counts-two-dark-zones-lose':
      'cassandra/two-zones-batch/no-loss',
    'cassandra/two-zones/with-two-zones-dark-quorum-is-refused-and-one-still-serves':
      'cassandra/two-zones/quorum',
    'cassandra/two-zones/all-zones-go-dark-at-once-and-come-back-what-was-lost-of-what-was-acknowledged':
      'cassandra/two-zones/all-zones',
    'cassandra/zone-outage/a-zone-goes-dark-clients-elsewhere-go-on-at-quorum-and-nothing-that-was':
      'cassandra/zone-outage/quorum',
    'mysql-semisync/volume-loss/when-the-primary-s-volume-is-lost-the-promoted-replica-has-every-acknowledged':
      'mysql-semisync/volume-loss/promotion',
    'mysql-semisync/zone-outage/the-zone-of-the-replica-goes-dark-commits-stall-then-go-on-unprotected-until-it':
      'mysql-semisync/zone-outage/replica',
    'mysql-semisync/zone-outage/an-old-primary-that-comes-back-has-a-transaction-that-nobody-was-promised-and':
      'mysql-semisync/zone-outage/old-primary',
    'mysql/clients/clients-in-every-zone-lose-nothing-while-a-replica-is-deleted-and-comes-back':
      'mysql/clients/replica-deleted',
    'mysql/clients/transfers-between-accounts-in-every-zone-lose-no-money-while-the-primary-is':
      'mysql/clients/primary-killed',
    'mysql/tutorial/each-volume-is-made-in-the-zone-of-the-node-that-the-scheduler-picked-in-two':
      'mysql/tutorial/placement',
    'mysql/tutorial/a-row-that-a-client-writes-to-the-primary-by-its-name-is-read-through-the':
      'mysql/tutorial/services',
    'mysql/tutorial/a-replica-whose-readiness-breaks-is-read-from-no-more-and-again-once-it-is':
      'mysql/tutorial/readiness',
    'mysql/tutorial/a-replica-that-is-deleted-comes-back-as-who-it-was-with-all-rows-and-follows':
      'mysql/tutorial/replica-deleted',
    'mysql/tutorial/a-third-server-begins-with-a-copy-of-the-second-and-leaves-its-claim-behind':
      'mysql/tutorial/third-server',
    'mysql/tutorial/without-the-zone-of-its-primary-nobody-can-write-all-can-be-read-and-nothing-is':
      'mysql/tutorial/primary-zone',
    'mysql/volume-loss/when-the-primary-s-volume-is-lost-a-promoted-replica-serves-what-it-had-got-and':
      'mysql/volume-loss/promotion',
    'mysql/zone-outage/the-zone-of-the-primary-goes-dark-nobody-writes-all-read-and-nothing':
      'mysql/zone-outage/primary',
    'mysql/zone-outage/the-zone-of-the-replica-goes-dark-clients-elsewhere-write-on-and-the-replica-is':
      'mysql/zone-outage/replica',
  }),
)

/** Today's id for an id of any release. */
export function currentId(id: string): string {
  return FORMER_IDS.get(id) ?? id
}

/** Today's ids of the scenarios whose former id contains a text. */
export function idsFormerlyWith(text: string): string[] {
  return [...FORMER_IDS].filter(([former]) => former.includes(text)).map(([, id]) => id)
}

/** Pairs of a sample's title and one that it had in an earlier release with `--title`. */
const FORMER_TITLES: readonly (readonly [today: string, former: string])[] = [
  [
    'every key keeps its QUORUM in an outage of a zone with two pods, and no acknowledged write is lost',
    'an outage of a zone with two pods costs no key its QUORUM and loses no acknowledged write',
  ],
  [
    'an empty node in another zone replaces a lost one, and each row has all its replicas again',
    'an empty node in another zone replaces a lost one, and each row has all its copies again',
  ],
  [
    'a primary that is cut off stops before a standby takes over, and loses the writes that no standby got',
    'a primary that is cut off stops before a standby takes over, and loses what it took alone',
  ],
]

/** The earlier wordings of a title. */
export function formerTitlesOf(title: string): string[] {
  return FORMER_TITLES.flatMap(([today, former]) => (today === title ? former : []))
}

/** Adds the former name of `title`, for programs that read our JSON. */
export function withClaim<T extends { readonly title: string }>(
  scenario: T,
): T & { readonly claim: string } {
  return { ...scenario, claim: scenario.title }
}

/** The note for a file that calls `scenario(title, options, body)`. */
export function formerScenarioNote(file: string): string {
  return `${file}: a scenario has no title in its options. The form scenario(title, options, body) is deprecated. Write scenario('short-name', { title, … }, body).`
}

interface Faults {
  multiZoneOutage(zones: readonly string[]): unknown
}

export type WithFormerFaults<T extends Faults> = T & {
  /** @deprecated Use `multiZoneOutage`. */
  readonly outageOfSeveral: T['multiZoneOutage']
}

/** Adds the former names of its methods to the fixture `faults`. */
export function withFormerFaults<T extends Faults>(faults: T): WithFormerFaults<T> {
  return Object.assign(faults, { outageOfSeveral: faults.multiZoneOutage.bind(faults) })
}

/** Environment variables that have no effect anymore, and what to know instead. */
export const FORMER_VARIABLES: Readonly<Record<string, string>> = {
  ZONEFALL_EBS_DRIVER: 'The lab always runs the upstream EBS CSI driver.',
  ZONEFALL_SABOTAGE_SUITE: 'Use npm run long -- sabotage.',
}
