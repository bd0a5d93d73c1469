/**
 * Every wait of the harness has one of these time limits, by name; milliseconds. A budget is the
 * time after which waiting makes no more sense, not the usual time. The name appears in time-out
 * messages and in the timeline.
 */
export const BUDGETS = {
  /** One call to the API server or EC2, connection included. */
  apiCall: 15_000,
  /** The pause before a call is repeated for the first time. It doubles four times. */
  firstRetry: 300,
  /** The API server to answer again after a drop, or to stop throttling. */
  apiAway: 32_000,
  /** An admission webhook to answer again, once its pod has started on another node. */
  webhookBack: 180_000,
  /** An open stream to answer a ping. */
  streamSilent: 10_000,
  /** Is anything listening at all? */
  apiReachable: 5_000,
  /** The command that fetches the credentials: a person may have to log in with a browser. */
  login: 180_000,
  /** One command in a pod (nodetool starts a JVM under half a CPU). */
  exec: 60_000,
  /** A Cassandra node's identity: three commands of nodetool, on a busy machine. */
  nodeIdentity: 180_000,
  /** A Cassandra node drained: it first writes everything that it has in memory. */
  nodeDrained: 600_000,
  /** One command of the lab's: a process of its own, which first loads its program. */
  labCommand: 60_000,
  /** From the guards' look at the cluster to a fault's first change. After that, they look again. */
  snapshotAge: 20_000,
  /** The pause between two checks that a fault still holds. */
  faultLook: 5_000,
  /** A watch to reach the present version. It gets a bookmark every three or four seconds. */
  watchCatchUp: 8_000,
  /** A passing state to show: an event, a condition, a label. */
  stateVisible: 30_000,
  /** A pod scheduled and Ready again on a volume that may have to be attached first. */
  podReady: 300_000,
  /** A pod object gone: its preStop drain and its grace period are in it. */
  podGone: 180_000,
  /** The pods of a lost node marked for deletion: the grace period and 300 s of toleration. */
  podEvicted: 480_000,
  /** The replacement of a deleted pod exists, ready or not. */
  podRecreated: 60_000,
  /** The scheduler explains why a pod is pending. */
  schedulerExplains: 30_000,
  /** The time for which an expected Pending must last. */
  pendingHolds: 60_000,
  /** All replicas of a StatefulSet ready, one after the other, images pulled. */
  statefulSetReady: 900_000,
  /** Other people's workloads as Ready as before a fault. A database may first have to recover from its log. */
  neighboursBack: 600_000,
  /** Jobs complete and routers ready, once the database is. A Job retries after up to 6 minutes. */
  companionsReady: 480_000,
  /** A container starts, although its image can't be pulled or its Secret is missing at first. */
  containerStarts: 120_000,
  /** A StatefulSet scaled down: every pod that goes drains first. */
  statefulSetScaled: 600_000,
  /** An object gone, finalizers included. */
  objectGone: 120_000,
  /** A claim or a retained volume gone. For a lost node, Kubernetes keeps them for 6 min. */
  claimsGone: 480_000,
  /**
   * A persistent volume gone after its claim. The provisioner refuses while it is attached, and
   * doubles its pause after each try. After 6 min on a lost node, the next try may be at 17 min.
   */
  volumeReclaimed: 1_080_000,
  volumeGone: 120_000,
  nodeReady: 180_000,
  /** A node has booted again: EC2 gives its OS four minutes to shut down first. */
  nodeRebooted: 420_000,
  /** A node seen as NotReady and tainted: the grace period and the cloud controller's tick are in it. */
  nodeLost: 180_000,
  /** The Node object of a terminated instance gone. */
  nodeGone: 300_000,
  /** A group's replacement of an instance launched, joined and Ready. */
  nodeReplaced: 600_000,
  /** After this, an autoscaler's refusal to add a node counts. Both kinds look at least every 10 s. */
  autoscalerDecides: 45_000,
  /**
   * Volumes released from a node that is gone: Kubernetes waits 6 min before it detaches them by
   * force.
   */
  volumesReleased: 480_000,
  /**
   * The longest time for which EC2's answers may be out of date. Its guide asks for patience of up
   * to five minutes ("Eventual consistency in the Amazon EC2 API"); Terraform waits two.
   */
  ec2Behind: 120_000,
  /**
   * A change that EC2's answers must show, or must no longer show for as long as they may be
   * behind.
   */
  ec2Settles: 240_000,
  /**
   * A pod Ready on another node after its own was lost. Its volume is detached by force only after
   * 6 min.
   */
  podMoved: 600_000,
  /** An instance in its next state: EC2 gives an OS four minutes to shut down. */
  instanceState: 300_000,
  /** A snapshot completed: a volume's first one has to copy all its data. */
  snapshotCompleted: 14_400_000,
  /** A volume made from a snapshot. */
  volumeMade: 300_000,
  /** An attachment gone or busy after DetachVolume. */
  volumeDetached: 120_000,
  /** A volume hangs, or works again, after the call to AWS FIS. */
  experimentSeen: 120_000,
  /** An experiment of AWS FIS has ended after the call that stops it. */
  experimentEnded: 120_000,
  /** The time that EKS needs between two operations on zonal shifts. */
  zonalShiftPause: 60_000,
  /** EKS has cordoned a shifted zone, and changed the Services. It polls for shifts. */
  zonalShiftSeen: 300_000,
  /** EKS has taken that back. One public report has seen it take 24 minutes. */
  zonalShiftEnded: 1_500_000,
  /** The time for which an eviction is repeated while a disruption budget refuses it. */
  eviction: 30_000,
  /** A container started again, or a signal's effect on a process seen. */
  containerRestarted: 60_000,
  /** Every node of the ring seen as UN, by every node. */
  ringUp: 300_000,
  /** A peer seen as down by the others: gossip's failure detector. */
  peerDown: 120_000,
  /** A name resolved to its new address on every node (CoreDNS caches 30 s). */
  dnsUpdated: 90_000,
  /** One repair of a keyspace. */
  repair: 300_000,
  cqlConnect: 60_000,
  cqlQuery: 20_000,
  sqlConnect: 60_000,
  sqlQuery: 20_000,
  /** A replica has applied its primary's writes, or replicates again. */
  replicaCatchesUp: 120_000,
  /**
   * A standby promoted after its primary was lost. If the operator was lost with it, Kubernetes first
   * evicts the operator, after the grace period and 300 s of toleration.
   */
  standbyPromoted: 900_000,
  /** All undos of one scenario, and of a whole run. */
  healScenario: 1_800_000,
  undoOne: 420_000,
  /** An undo that waits for volumes: `volumeReclaimed`, and then `volumeGone`. */
  undoVolumes: 1_200_000,
  /** An undo that waits for instances and their nodes. */
  undoInstances: 660_000,
  /** An undo that waits for a replacement, and for the volumes of the replaced node. */
  undoReplacement: 1_200_000,
  /** State and logs collected before anything is cleaned. */
  collect: 60_000,
  /** The same after an interrupt, while nothing guards a fault any more. */
  collectBeforeUndo: 15_000,
  /** The lab up, its artifacts built on a fresh machine. */
  labUp: 3_600_000,
  labDown: 120_000,
  /** vitest to end by itself after it was asked to. */
  workerStops: 10_000,
  /** Clients in the zones to have some operations acknowledged, a few seconds' worth. */
  clientsServed: 60_000,
  /** One more of the clients' last reads to be answered, while they are repeated. */
  lastReads: 60_000,
  /** A few megabytes of a fill to be written or read, with all tries. */
  fillStep: 120_000,
  /** The search for the filled rows. What it has not reached by then is left out. */
  fillCheck: 90_000,
  /** Clients to be served steadily again. It is longer than the default limit on downtime. */
  clientsSteady: 160_000,
  /** The hold of a fault to end. No hold is longer than 15 minutes. */
  faultHeld: 20 * 60_000,
  /** Clients in the zones have ended their running operations, and their histories are read. */
  clientsStop: 60_000,
  /** The time in which a run on another machine must renew its Lease. It does so every ten seconds. */
  leaseRenewed: 30_000,
  /** A run that was told to stop has undone its changes, and has released its Lease. */
  runEnds: 20 * 60_000,
  /** The leak list is empty: deleted objects may take a moment to disappear. */
  leaksSettle: 60_000,
} as const satisfies Record<string, number>

export type BudgetName = keyof typeof BUDGETS

/** The waits for a server that recovers or copies its data. */
const GROWING: readonly BudgetName[] = ['podReady', 'ringUp', 'repair', 'replicaCatchesUp']
/** No server that makes any progress is slower. */
const SLOWEST_BYTES_PER_MS = 2000
let forDataMs = 0

/** Prolongs the waits of this process for a database whose servers have so much data. */
export function allowForData(bytes: number): void {
  forDataMs = Math.floor(bytes / SLOWEST_BYTES_PER_MS / 60_000) * 60_000
}

/** Milliseconds of a budget. */
export function budgetMs(name: BudgetName): number {
  return BUDGETS[name] + (GROWING.includes(name) ? forDataMs : 0)
}
