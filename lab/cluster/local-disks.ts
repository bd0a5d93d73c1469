import { z } from 'zod'
import { LOCAL_DISKS } from '../../lib/base/model/lab-shape.ts'
import type { BlockStore } from '../ec2/backend.ts'
import type { LabMachines } from '../machine/machines.ts'
import type { ApiClient } from './api-client.ts'

/** A local volume is a whole disk, whatever its claim asks for. The disk's file is sparse. */
const DISK_GIB = 100
const VOLUMES = '/api/v1/persistentvolumes'

const claimSchema = z.object({
  metadata: z.object({
    name: z.string(),
    namespace: z.string(),
    uid: z.string(),
    annotations: z.record(z.string(), z.string()).default({}),
  }),
  spec: z.object({
    volumeName: z.string().optional(),
    storageClassName: z.string().optional(),
    volumeMode: z.string(),
    accessModes: z.array(z.string()),
    resources: z.object({ requests: z.object({ storage: z.string() }) }),
  }),
})
const claimList = z.object({ items: z.array(claimSchema) })
const volumeList = z.object({
  items: z.array(
    z.object({ metadata: z.object({ name: z.string() }), status: z.object({ phase: z.string() }) }),
  ),
})

/** A provisioner of volumes that are tied to their node. Each is a disk that EC2 doesn't list. */
export class LocalDisks {
  readonly #blocks: BlockStore
  readonly #machines: LabMachines
  /** By the name of the PersistentVolume. */
  readonly #disks = new Map<string, { instanceId: string; provisioner: string }>()

  constructor(blocks: BlockStore, machines: LabMachines) {
    this.#blocks = blocks
    this.#machines = machines
  }

  static async addClasses(api: ApiClient): Promise<void> {
    for (const { name, provisioner } of Object.values(LOCAL_DISKS)) {
      await api.apply({
        apiVersion: 'storage.k8s.io/v1',
        kind: 'StorageClass',
        metadata: { name },
        provisioner,
        volumeBindingMode: 'WaitForFirstConsumer',
      })
    }
  }

  /** Makes the volumes that claims wait for, and deletes the released ones. Call it repeatedly. */
  async reconcile(api: ApiClient): Promise<void> {
    for (const claim of claimList.parse(await api.get('/api/v1/persistentvolumeclaims')).items) {
      if (claim.spec.volumeName === undefined) await this.#provision(api, claim)
    }
    for (const { metadata, status } of volumeList.parse(await api.get(VOLUMES)).items) {
      const disk = this.#disks.get(metadata.name)
      if (!disk || status.phase !== 'Released') continue
      await this.#remove(metadata.name, disk.instanceId)
      await api.delete(`${VOLUMES}/${metadata.name}`)
      this.#disks.delete(metadata.name)
    }
  }

  /** Empties the instance store of a machine that is off, as a stop does on EC2. */
  async emptyStoreOf(instanceId: string): Promise<void> {
    for (const [name, disk] of this.#disks) {
      const isStore = disk.provisioner === LOCAL_DISKS.instanceStore.provisioner
      if (disk.instanceId !== instanceId || !isStore) continue
      await this.#remove(name, instanceId)
      await this.#add(name, instanceId)
    }
  }

  async #provision(api: ApiClient, claim: z.infer<typeof claimSchema>): Promise<void> {
    const { annotations, ...claimRef } = claim.metadata
    const { resources, ...asked } = claim.spec
    const provisioner = annotations['volume.kubernetes.io/storage-provisioner'] ?? ''
    const node = annotations['volume.kubernetes.io/selected-node'] ?? ''
    const instanceId = this.#machines.find(node)?.spec.instanceId
    const isOurs = Object.values(LOCAL_DISKS).some((one) => one.provisioner === provisioner)
    if (!isOurs || instanceId === undefined) return
    const name = `pvc-${claimRef.uid}`
    if (!this.#disks.has(name)) {
      await this.#add(name, instanceId)
      this.#disks.set(name, { instanceId, provisioner })
    }
    const metadata = { name, annotations: { 'pv.kubernetes.io/provisioned-by': provisioner } }
    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }]
    await api.apply({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata,
      spec: {
        ...asked,
        claimRef,
        capacity: resources.requests,
        persistentVolumeReclaimPolicy: 'Delete',
        // The kubelet formats a device that is empty.
        local: { path: `/dev/${name}`, fsType: 'ext4' },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      },
    })
  }

  async #add(name: string, instanceId: string): Promise<void> {
    await this.#blocks.create(name, DISK_GIB)
    await this.#blocks.plug(name, instanceId, `/dev/${name}`)
  }

  async #remove(name: string, instanceId: string): Promise<void> {
    await this.#blocks.unplug(name, instanceId, { force: true })
    await this.#blocks.remove(name)
  }
}
