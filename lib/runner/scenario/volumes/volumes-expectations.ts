import { leakScope } from '../../undo/leaks/leak-scope.ts'
import { settledLeaks } from '../../undo/leaks/leaks.ts'
import type { ResourceSnapshot } from '../../run/records.ts'
import { namespacesOf } from '../../run/stages.ts'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { LeftoverError } from '../../../base/model/errors.ts'
import { pollOrLast } from '../../../base/std/poll.ts'
import { Expectations } from '../checks.ts'
import type { VolumeSet } from './volume-set.ts'

/** The time for which volumes that should be left must stay. A deletion shows within seconds. */
const LEFT_HOLD_MS = 10_000

/** Checks of `cassandra.volumes()`. */
export class VolumesExpectations extends Expectations {
  readonly #volumes: VolumeSet

  constructor(volumes: VolumeSet) {
    super(volumes.context, 'volumes')
    this.#volumes = volumes
  }

  /**
   * Deleting the persistent volumes deleted nothing: the claims stay Bound, the finalizer
   * `kubernetes.io/pv-protection` keeps the volumes, and EC2 goes on listing (and charging) them.
   * Holds for 10 s.
   *
   * @internal
   */
  async toBeLeftBehind(): Promise<void> {
    await this.check('volumes are left behind', LeftoverError, async () => {
      const untilMs = performance.now() + LEFT_HOLD_MS
      const wrong = await pollOrLast(
        { what: 'volumes that are left behind', budget: 'stateVisible', intervalMs: 1000 },
        () => this.#notLeft(),
        (found) => found.length > 0 || performance.now() >= untilMs,
      )
      const { claims, persistentVolumes, volumeIds } = this.#volumes
      return {
        wrong,
        examined: persistentVolumes.length,
        unknown: persistentVolumes.length === 0 ? ['There were no volumes to begin with.'] : [],
        summary:
          `${claims.length} claims are still Bound, their ${persistentVolumes.length} persistent ` +
          `volumes wait to be deleted, and ${volumeIds.length} volumes exist.`,
        data: { claims, persistentVolumes, volumeIds },
      }
    })
  }

  /** The claims, the persistent volumes and, if EC2 can be asked, the EBS volumes are gone. */
  async toBeGone(): Promise<void> {
    await this.check('volumes are gone', LeftoverError, async () => {
      const { wrong, asked } = await pollOrLast(
        { what: 'claims and volumes to be gone', budget: 'volumeReclaimed' },
        async () => {
          const listed = await this.#volumes.listedByEc2()
          const left = [
            ...(await this.#left()),
            ...[...(listed ?? [])].map(([id, state]) => `EC2 lists volume ${id}, ${state}.`),
          ]
          const isOver = left.length === 0 || (await this.#isForgotten())
          return { wrong: left, asked: listed !== undefined, isOver }
        },
        ({ isOver }) => isOver,
      )
      const { volumeIds, persistentVolumes } = this.#volumes
      return {
        wrong,
        examined: persistentVolumes.length,
        unknown: persistentVolumes.length === 0 ? ['There were no volumes to begin with.'] : [],
        summary: asked
          ? `EC2 lists none of ${volumeIds.join(', ')}.`
          : `None of ${persistentVolumes.join(', ')} is left; EC2 was not asked.`,
        data: { volumeIds, askedEc2: asked },
        hint: 'A claim goes when it is deleted, a retained volume by hand only.',
      }
    })
  }

  /**
   * The cluster, and on the lab EC2, has nothing that wasn't there before the run. Namespaces,
   * which are deleted last, and the deployments of other files don't count.
   *
   * @internal
   */
  async toBeAllThatWasLeft(): Promise<void> {
    await this.check('nothing else is left', LeftoverError, async () => {
      const { run } = this.#volumes.context
      const others = namespacesOf(run.stages).filter((name) => name !== run.target.namespace)
      const scope = leakScope(run, others)
      let examined = 0
      const leaks = await settledLeaks(run.before, {
        ...scope,
        look: async () => {
          const now = await scope.look()
          examined = Object.values(now).flatMap((objects) => Object.keys(objects)).length
          return withVanished(run.before, now)
        },
        isOurs: (kind) => kind !== 'Namespace',
      })
      return {
        wrong: leaks,
        examined,
        summary: 'The leak list is empty: nothing is there that was not there before.',
      }
    })
  }

  async #notLeft(): Promise<string[]> {
    const { context, namespace, claims, persistentVolumes, volumeIds } = this.#volumes
    const { core } = context.run.cluster
    const wrong: string[] = []
    for (const name of claims) {
      const claim = await orAbsent(core.readNamespacedPersistentVolumeClaim({ namespace, name }))
      if (claim?.status?.phase !== 'Bound') {
        wrong.push(`Claim ${name} is ${claim?.status?.phase ?? 'gone'}, not Bound.`)
      }
    }
    for (const name of persistentVolumes) {
      const volume = await orAbsent(core.readPersistentVolume({ name }))
      if (!volume) wrong.push(`Persistent volume ${name} is gone.`)
      else if (volume.metadata?.deletionTimestamp === undefined) {
        wrong.push(`Persistent volume ${name} is not being deleted.`)
      }
    }
    const listed = await this.#volumes.listedByEc2()
    if (!listed) return wrong
    const gone = volumeIds.filter((id) => !listed.has(id))
    return [...wrong, ...gone.map((id) => `EC2 no longer lists volume ${id}.`)]
  }

  async #left(): Promise<string[]> {
    const { context, namespace, claims, persistentVolumes } = this.#volumes
    const { core } = context.run.cluster
    const left: string[] = []
    for (const name of claims) {
      const claim = await orAbsent(core.readNamespacedPersistentVolumeClaim({ namespace, name }))
      if (claim) left.push(`Claim ${name} is left, ${claim.status?.phase ?? '?'}.`)
    }
    for (const name of persistentVolumes) {
      const volume = await orAbsent(core.readPersistentVolume({ name }))
      if (volume) left.push(`Persistent volume ${name} is left, ${volume.status?.phase ?? '?'}.`)
    }
    return left
  }

  /** Whether an object is left that nobody deletes. Waiting is then useless. */
  async #isForgotten(): Promise<boolean> {
    const { context, namespace, claims, persistentVolumes } = this.#volumes
    const { core } = context.run.cluster
    const claimsLeft = await Promise.all(
      claims.map((name) => orAbsent(core.readNamespacedPersistentVolumeClaim({ namespace, name }))),
    )
    const volumesLeft = await Promise.all(
      persistentVolumes.map((name) => orAbsent(core.readPersistentVolume({ name }))),
    )
    return (
      claimsLeft.some((claim) => claim && claim.metadata?.deletionTimestamp === undefined) ||
      volumesLeft.some(
        (volume) =>
          volume?.spec?.persistentVolumeReclaimPolicy === 'Retain' &&
          volume.status?.phase === 'Released',
      )
    )
  }
}

/** The later projection, with the objects added that only the earlier one has. */
function withVanished(before: ResourceSnapshot, after: ResourceSnapshot): ResourceSnapshot {
  const kinds = new Set([...Object.keys(before), ...Object.keys(after)])
  return Object.fromEntries([...kinds].map((kind) => [kind, { ...before[kind], ...after[kind] }]))
}
