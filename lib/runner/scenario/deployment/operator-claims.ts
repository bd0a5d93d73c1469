import { PatchStrategy, setHeaderOptions, type V1StorageClass } from '@kubernetes/client-node'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { LOCAL_DISKS } from '../../../base/model/lab-shape.ts'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import { NOTICE } from '../../../base/model/timeline.ts'
import { defaultClassOf, isClass, storageClassOf } from '../../../cluster/kube/storage-class.ts'
import { applyObjects } from '../../../cluster/manifests/apply.ts'
import { LAB_CLASS, LAB_DRIVER } from '../../../cluster/manifests/transform/lab-class.ts'
import {
  disksInWords,
  localDisksNamed,
  localDisksOf,
} from '../../../cluster/manifests/transform/local-classes.ts'
import { fileStem } from '../../project/collect.ts'
import { readManifests } from '../../project/manifests.ts'
import type { Run } from '../../run/run.ts'
import { setupPath } from './read-setup.ts'

/**
 * Does for an operator's claims what `withLabClass` does for those of manifests. A class that the
 * manifests bring comes first, because it may tie the volumes to fewer zones.
 */
export async function giveClaimsClasses(run: Run, file: string): Promise<void> {
  const { cluster, journal, timeline } = run
  const { kind, namespace } = run.target
  if (kind !== 'lab') return
  const { items: claims } = await cluster.core.listNamespacedPersistentVolumeClaim({ namespace })
  for (const claim of claims) {
    const { metadata: { name = '' } = {}, spec, status } = claim
    const wanted = storageClassOf(claim)
    if (status?.phase !== 'Pending' || wanted === '' || spec?.volumeName) continue
    const { items: classes } = await cluster.storage.listStorageClass()
    const named = (one: string | undefined): V1StorageClass | undefined =>
      classes.find(({ metadata }) => metadata?.name === one)
    if (named(wanted)) continue
    const { items: volumes } = await cluster.core.listPersistentVolume()
    if (volumes.some((one) => one.spec?.storageClassName === wanted)) continue
    const model = modelFor(wanted, await classesIn(setupPath(run, file)), named, run.id)
    const storageClassName = model?.metadata?.name
    if (!model) continue
    if (wanted === undefined) {
      await cluster.core.patchNamespacedPersistentVolumeClaim(
        { namespace, name, body: { spec: { storageClassName } } },
        setHeaderOptions('Content-Type', PatchStrategy.MergePatch),
      )
    } else {
      const metadata = { name: wanted, labels: { [RUN_LABEL]: run.id } }
      const object = Object.assign({}, model, {
        apiVersion: 'storage.k8s.io/v1',
        kind: 'StorageClass',
        metadata,
      })
      await applyObjects(cluster, journal, [{ object, origin: 'the lab' }], {
        namespace,
        scope: 'file',
        scenario: fileStem(file),
      })
    }
    const text =
      wanted === undefined
        ? `The operator's claim ${name} names no StorageClass, so on the lab it gets ${storageClassName}.`
        : `The lab has no StorageClass ${wanted}, so the operator's claims get a copy of ${storageClassName}. If yours differs, add it to the manifests.`
    timeline.emit({ kind: NOTICE, text })
  }
}

/**
 * The class on the lab that stands for the one that a claim wants.
 *
 * @throws InconclusiveError if EBS would stand in for disks that an outage empties
 */
export function modelFor(
  wanted: string | undefined,
  brought: readonly V1StorageClass[],
  onLab: (name: string | undefined) => V1StorageClass | undefined,
  runId: string,
): V1StorageClass | undefined {
  const name = wanted ?? defaultClassOf(brought)?.metadata?.name ?? ''
  const own = brought.find(({ metadata }) => metadata?.name === name)
  const disks = own ? localDisksOf(own) : localDisksNamed(name)
  const model =
    onLab(`${name}-${runId.slice(-4)}`) ?? onLab(name) ?? onLab(disks?.name) ?? onLab(LAB_CLASS)
  if (disks === LOCAL_DISKS.instanceStore && model?.provisioner === LAB_DRIVER) {
    throw new InconclusiveError(
      `The operator's claims have the StorageClass ${name}, which seems to give ${disksInWords(disks)}. This lab has only EBS.`,
      {
        hint: "Name the class in the database's object, so that the lab boots with such disks. If it gives other volumes, add it to the manifests.",
      },
    )
  }
  return model
}

async function classesIn(path: string): Promise<V1StorageClass[]> {
  return (await readManifests(path)).map(({ object }) => object).filter(isClass)
}
