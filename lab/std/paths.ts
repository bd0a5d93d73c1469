import { createHash } from 'node:crypto'
import { homedir } from 'node:os'
import { join, normalize } from 'node:path'
import { labFolder } from '../../lib/base/model/lab-folder.ts'

/** Paths of one lab's files. The folder is removed when the lab goes down. */
export interface LabPaths {
  readonly name: string
  readonly root: string
  /** Lock file, which is locked while the lab boots. */
  readonly lock: string
  /** Unix socket of the daemon's own HTTP interface. */
  readonly control: string
  readonly kubeconfig: string
  /** Kept after the lab is gone, until the next `up`. */
  readonly logs: string
  readonly machines: string
  readonly volumes: string
  /** Links to the pulled images that replace the lab's own builds. */
  readonly realImages: string
  readonly pki: string
  readonly etcd: string
  /**
   * The beginning of the names of all the lab's cgroups. It contains a digest of the folder,
   * because all users of the host share its cgroups, and another user's lab may have the same name.
   */
  readonly cgroupPrefix: string
}

/**
 * Paths of the lab called `name`, below `$XDG_STATE_HOME/zonefall/labs` (default ~/.local/state).
 */
export function labPaths(name: string, env: NodeJS.ProcessEnv = process.env): LabPaths {
  const root = normalize(labFolder(name, env, homedir()))
  return {
    name,
    root,
    lock: join(root, '../../locks', name),
    control: join(root, 'control.sock'),
    kubeconfig: join(root, 'kubeconfig'),
    logs: join(root, 'logs'),
    machines: join(root, 'machines'),
    volumes: join(root, 'volumes'),
    realImages: join(root, 'real-images'),
    pki: join(root, 'pki'),
    etcd: join(root, 'etcd'),
    cgroupPrefix: `zonefall-${name}-${createHash('sha256').update(root).digest('hex').slice(0, 8)}-`,
  }
}

/** The folder with all that this user's labs have built, pulled or loaded. */
export function cacheFolder(): string {
  return join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'zonefall')
}
