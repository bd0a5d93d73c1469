// The declarations of the commands need these at every start, so this file imports nothing.

export const TARGETS = ['lab', 'kubeconfig', 'eks'] as const
export const TIMERS = ['eks', 'short'] as const
export const VOLUME_FORMS = ['csi', 'in-tree'] as const

/** The file's name in the folder where zonefall is called. */
export const CONFIG_FILE = 'zonefall.config.ts'

/** The key of manifests that were given without a name; see `nameManifests`. */
export const UNNAMED = ''

/** The namespace that `init` proposes for all runs. */
export const RUNS_NAMESPACE = 'zonefall-runs'

/** Faults end by themselves after 20 minutes, and a trial needs some of that time for itself. */
export const LONGEST_HOLD_MS = 15 * 60_000

/** How much a run includes. Each tier includes the ones before it. */
export const TIERS = ['smoke', 'nightly', 'full'] as const

/** The worst comes first. */
export const SEVERITIES = ['high', 'medium', 'low'] as const

/** The IAM roles with which AWS ends faults, and breaks volumes. */
export const HEAL_ROLE_NAME = 'zonefall-heal'
export const FIS_ROLE_NAME = 'zonefall-fis'
