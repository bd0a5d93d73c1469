import type { Run } from '../../run/run.ts'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'

type Api = 'core' | 'apps' | 'storage' | 'policy' | 'networking' | 'discovery' | 'objects'
type Change = `${'delete' | 'patch' | 'replace' | 'change' | 'apply'}${string}`

/**
 * A run on whose cluster no call compiles that changes or deletes an object. `context.change()`
 * hands out the whole client.
 */
export interface GuardedRun extends Run {
  readonly cluster: Cluster & {
    readonly [Name in Api]: Readonly<Record<Extract<keyof Cluster[Name], Change>, never>>
  }
}

export function guarded(run: Run): GuardedRun {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- It only takes methods away.
  return run as GuardedRun
}
