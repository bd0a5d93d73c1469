import type { Undo, UndoOf } from '../../../base/model/journal.ts'
import { Aws } from '../../../cluster/aws/aws.ts'
import { CLAIM_NAMESPACE_TAG } from '../../../cluster/aws/tags.ts'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { NAMESPACE_LABEL } from '../../../base/model/run-label.ts'
import type { TargetDescription } from '../../../base/model/target.ts'
import { readJournal } from '../../run/journal.ts'
import { isOwnLab, type LeakScope, lookEveryMs, takeResourceSnapshot } from './leaks.ts'
import type { ResourceSnapshot } from '../../run/records.ts'
import type { Run } from '../../run/run.ts'
import { awsNamesIn, withOwnTraces } from './own-traces.ts'

/**
 * The scope of a run's leak list. On the run's own lab, every difference counts. Elsewhere, only
 * what the journal until now or the run's tags attribute to the run.
 *
 * @param others namespaces of other files of scenarios, whose objects are left out
 * @param traced the changes whose traces count on a shared cluster; default: all in the journal
 */
export function leakScope(
  run: Pick<Run, 'cluster' | 'target' | 'id' | 'before' | 'journal'> &
    Partial<Pick<Run, 'options'>>,
  others: readonly string[] = [],
  traced?: readonly Undo[],
): LeakScope {
  const { cluster, target, id: runId, before } = run
  const all = readJournal(run.journal.path).flatMap((entry) =>
    entry.step === 'intent' ? entry.undo : [],
  )
  const undos = traced ?? all
  const replacements = all.filter((undo) => undo.kind === 'await-replacement')
  const ownsNamespace = before['Namespace']?.[target.namespace] === undefined
  const existing = run.options?.existing
  const scope = { cluster, target, runId, ownsNamespace, existing, changed: awsNamesIn(undos) }
  return {
    look: async () => {
      const after = await withoutOtherFiles(run, await takeResourceSnapshot(scope), others)
      return isOwnLab(scope)
        ? withoutReplacements(before, after, replacements)
        : withOwnTraces(cluster, before, after, undos)
    },
    intervalMs: lookEveryMs(target),
  }
}

/**
 * Removes the effect of replaced instances from a leak list. If a fault terminated an instance, its
 * replacement in the same zone gets the old names of instance and node, provided that the states
 * are equal. All other changes remain visible.
 */
export function withoutReplacements(
  before: ResourceSnapshot,
  after: ResourceSnapshot,
  replacements: readonly UndoOf<'await-replacement'>[],
): ResourceSnapshot {
  let projection = after
  for (const { instance } of replacements) {
    const toId = renamed(before['Instance'], projection['Instance'], instance.id)
    if (toId !== undefined) projection = rename(projection, toId, instance.id)
    const toNode = renamed(before['Node'], projection['Node'], instance.node)
    if (toNode !== undefined) projection = rename(projection, toNode, instance.node)
  }
  return projection
}

/**
 * The new name that replaces an old one. It was absent before, and has the state that the old one
 * had.
 */
function renamed(
  before: ResourceSnapshot[string] = {},
  after: ResourceSnapshot[string] = {},
  old: string,
): string | undefined {
  const was = before[old]
  if (was === undefined || after[old] !== undefined) return undefined
  return Object.keys(after).find((name) => before[name] === undefined && after[name] === was)
}

/** Gives an object its old name, also where other objects mention it (`of pvc-… to node-1`). */
function rename(projection: ResourceSnapshot, from: string, to: string): ResourceSnapshot {
  return Object.fromEntries(
    Object.entries(projection).map(([kind, states]) => [
      kind,
      Object.fromEntries(
        Object.entries(states).map(([name, state]) => [
          name.replaceAll(from, to),
          state.replaceAll(from, to),
        ]),
      ),
    ]),
  )
}

/**
 * Removes objects from a leak list that have no namespace and belong to other files of scenarios,
 * because those may run at the same time. The objects are StorageClasses, volumes and their
 * attachments.
 *
 * @param namespaces of those files
 */
async function withoutOtherFiles(
  { cluster, target }: { readonly cluster: Cluster; readonly target: TargetDescription },
  projection: ResourceSnapshot,
  namespaces: readonly string[],
): Promise<ResourceSnapshot> {
  if (namespaces.length === 0) return projection
  const isTheirs = (namespace: string | undefined): boolean =>
    namespace !== undefined && namespaces.includes(namespace)
  const [{ items: classes }, { items: volumes }] = await Promise.all([
    cluster.storage.listStorageClass(),
    cluster.core.listPersistentVolume(),
  ])
  const theirClasses = classes
    .filter(({ metadata }) => isTheirs(metadata?.labels?.[NAMESPACE_LABEL]))
    .map(({ metadata }) => metadata?.name ?? '')
  const theirVolumes = volumes
    .filter(({ spec }) => isTheirs(spec?.claimRef?.namespace))
    .map(({ metadata }) => metadata?.name ?? '')
  return {
    ...projection,
    StorageClass: without(projection['StorageClass'], theirClasses),
    PersistentVolume: without(projection['PersistentVolume'], theirVolumes),
    VolumeAttachment: Object.fromEntries(
      Object.entries(projection['VolumeAttachment'] ?? {}).filter(
        ([name]) => !theirVolumes.some((volume) => name.startsWith(`of ${volume} to `)),
      ),
    ),
    Volume: without(projection['Volume'], await theirDisks(target, namespaces)),
  }
}

async function theirDisks(
  { aws: access }: TargetDescription,
  namespaces: readonly string[],
): Promise<string[]> {
  if (access === undefined) return []
  const aws = new Aws(access)
  try {
    const ec2 = await aws.ec2()
    const volumes = await ec2.listVolumes(namespaces, `tag:${CLAIM_NAMESPACE_TAG}`)
    return volumes.map(({ VolumeId = '' }) => VolumeId)
  } finally {
    await aws.close()
  }
}

function without(
  names: Readonly<Record<string, string>> = {},
  theirs: readonly string[],
): Record<string, string> {
  return Object.fromEntries(Object.entries(names).filter(([name]) => !theirs.includes(name)))
}
