import { KEYSPACE, TABLE, type WrittenRegion } from './driver/aws-regions.ts'
import type { Replica } from './driver/ring.ts'
import { replicasByNodetool, replicasByToken } from './replicas.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import type { Deployment } from '../../runner/scenario/deployment/deployment.ts'

/** The nodes and pods that keep a row. */
export interface RowReplicas {
  readonly code: string
  readonly addresses: readonly string[]
  /** The pods of these nodes. */
  readonly pods: readonly string[]
}

/** Rows that the database acknowledged. */
export class RegionRows {
  readonly context: ScenarioContext
  readonly deployment: Deployment
  readonly regions: readonly WrittenRegion[]

  constructor(context: ScenarioContext, deployment: Deployment, regions: readonly WrittenRegion[]) {
    this.context = context
    this.deployment = deployment
    this.regions = regions
  }

  get codes(): string[] {
    return this.regions.map(({ regioncode }) => regioncode)
  }

  /** The replicas of each row, from the driver's map of the ring. */
  async replicas(): Promise<RowReplicas[]> {
    const replicas = await replicasByToken(this.context, KEYSPACE, this.codes)
    return this.codes.map((code) => rowReplicas(code, replicas.get(code) ?? []))
  }

  /**
   * The replicas of each row, from `nodetool getendpoints`. Each row is asked of another ready
   * node.
   */
  async replicasByNodetool(): Promise<RowReplicas[]> {
    const { context, deployment } = this
    const placements = await deployment.placements()
    const ready = placements.filter((placement) => placement.ready).map(({ pod }) => pod)
    return Promise.all(
      this.codes.map(async (code, index) => {
        const asked = ready[index % ready.length] ?? deployment.podName(0)
        const row = { keyspace: KEYSPACE, table: TABLE, key: code }
        return rowReplicas(code, await replicasByNodetool(context, asked, row))
      }),
    )
  }
}

function rowReplicas(code: string, replicas: readonly Replica[]): RowReplicas {
  const pods = replicas.flatMap(({ pod }) => pod ?? []).toSorted()
  return { code, addresses: replicas.map(({ address }) => address), pods }
}
