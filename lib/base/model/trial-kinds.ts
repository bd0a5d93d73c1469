/** The trials of the test of each zone. The command line loads this file, so it imports only types. */
import type { FaultName } from './built-in-faults.ts'

interface Trial {
  /** The end of its scenario's id. */
  readonly name: string
  readonly title: string
  readonly faults: readonly FaultName[]
  /** What the target needs besides `exec` and `outage`. */
  readonly capabilities?: readonly string[]
}

interface TrialKind {
  readonly trials: readonly Trial[]
  /** What `plan` says if a run has such a trial. */
  readonly planned: string
  /** Absent if a run has these trials by default. */
  readonly flag?: {
    /** Its key in the options of a run. */
    readonly option: string
    readonly name: string
    readonly help: string
    /** What an answer lists as not tried without the flag. */
    readonly notTried: string
    /** Why a running database must not get these trials. */
    readonly notForExisting?: string
  }
}

export const TRIAL_KINDS = {
  outage: {
    trials: [
      { name: 'outage', title: 'the database survives an outage of', faults: ['zone-outage'] },
    ],
    planned:
      'It takes the zones down in turn, the most dangerous one first, or only that of --zone.',
  },
  partition: {
    trials: [
      {
        name: 'partition',
        title: "the database survives a partition of the primary's zone",
        faults: ['zone-partition'],
      },
    ],
    planned:
      "It also cuts off the network of the primary's zone. Without one primary, that needs --partition or a risk of lost writes.",
  },
  /**
   * Replaces `partition` with `eachZone({ partition: 'never' })`. The setups `cassandra` and
   * `cassandra-zone-aware` were released with that, and `-f PATH` gives a ring such a name.
   */
  extraPartition: {
    trials: [
      {
        name: 'partition',
        title: 'the database survives a partition of a zone',
        faults: ['zone-partition'],
      },
    ],
    planned: "It also cuts off the network of one zone: the primary's, if there is one.",
    flag: {
      option: 'partition',
      name: '--partition',
      help: 'cut a zone off even if the database has no primary',
      notTried: 'A partition of a zone. --partition adds it.',
    },
  },
  sickZone: {
    trials: [
      {
        name: 'packet-loss',
        title: 'the database keeps its data with 15 % packet loss in one zone',
        faults: ['zone-packet-loss'],
      },
      {
        name: 'link-cut',
        title: 'the database keeps its data with a cut between two zones',
        faults: ['zone-link-cut'],
      },
      {
        name: 'hung-volumes',
        title: 'the database keeps its data with hung volumes in one zone',
        faults: ['zone-volume-stall'],
        capabilities: ['ec2'],
      },
    ],
    planned: 'It also makes a zone sick for 90 s at a time: packet loss, a link cut, hung volumes.',
    flag: {
      option: 'sickZone',
      name: '--sick-zone',
      help: 'also try gray failures: packet loss, a cut between two zones, and hung volumes',
      notTried: 'Packet loss, a cut between two zones, and hung volumes. --sick-zone adds them.',
    },
  },
  zonalShift: {
    trials: [
      {
        name: 'zonal-shift',
        title: 'the database survives a zonal shift away from one zone',
        faults: ['zonal-shift'],
      },
    ],
    planned: "It also shifts the whole cluster away from one zone: the primary's, if there is one.",
    flag: {
      option: 'zonalShift',
      name: '--zonal-shift',
      help: "also try AWS's zonal shift, which hits the whole cluster",
      notTried: 'A zonal shift. --zonal-shift adds it.',
    },
  },
  secondFailure: {
    trials: [
      {
        name: 'restart',
        title: 'a server and a proxy can restart during an outage of another zone',
        faults: ['zone-outage', 'delete-pod'],
      },
      {
        name: 'empty-disks',
        title: 'the database survives if a zone returns with empty disks',
        faults: ['zone-outage', 'delete-pod'],
      },
    ],
    planned:
      'In two more outages, it restarts a surviving server and a proxy, and deletes the volumes of the lost zone.',
    flag: {
      option: 'secondFailure',
      name: '--second-failure',
      help: 'also restart a server during an outage, and let a zone return with empty disks',
      notTried:
        'A restart during the outage, and a return with empty disks. --second-failure adds them, if the run deploys the database.',
      notForExisting: 'deletes pods and volumes',
    },
  },
  /** It has no flag of its own, because the settings of one database can ask for it too. */
  headroom: {
    trials: [
      {
        name: 'headroom',
        title: 'the database keeps its data while the rate rises without a zone',
        faults: ['zone-outage'],
      },
    ],
    planned: 'In one more outage, it raises the rate until a limit breaks.',
  },
} as const satisfies Record<string, TrialKind>

type Row = (typeof TRIAL_KINDS)[keyof typeof TRIAL_KINDS]

/** The kinds that a run has only with their flag. */
export const OPTIONAL_KINDS = Object.values(TRIAL_KINDS).filter((kind) => 'flag' in kind)

type TrialOption = (typeof OPTIONAL_KINDS)[number]['flag']['option']
export type TrialFlags = { readonly [Option in TrialOption]?: true }

/** The flags of trials for which `isOn` holds. */
export function trialFlags(isOn: (option: TrialOption) => boolean | undefined): TrialFlags {
  return Object.fromEntries(
    OPTIONAL_KINDS.filter(({ flag }) => isOn(flag.option)).map(({ flag }) => [flag.option, true]),
  )
}

interface Declared {
  readonly eachZone?: true
  readonly extraPartition?: true
  readonly forHeadroom?: true
  readonly faults?: readonly FaultName[]
}

/** Undefined for a scenario that is no trial. The faults decide, because every stored run has those. */
export function trialKindOf({ options }: { readonly options: Declared }): Row | undefined {
  if (!options.eachZone) return undefined
  if (options.extraPartition) return TRIAL_KINDS.extraPartition
  if (options.forHeadroom) return TRIAL_KINDS.headroom
  return Object.values(TRIAL_KINDS).find(({ trials }) =>
    trials.some(({ faults }) => faults.join() === options.faults?.join()),
  )
}
