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
