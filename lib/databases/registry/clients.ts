import { z } from 'zod'
import type { OperationAnswer, PlannedOperation } from '../../model/operation.ts'
import { CassandraOperationClient, cassandraAccess } from '../cassandra/driver/operation-client.ts'
import { MySqlOperationClient } from '../mysql/driver/operation-client.ts'
import { PostgresqlOperationClient } from '../postgresql/driver/operation-client.ts'
import { sqlAccess } from '../sql/operation-client.ts'

/** The settings with which clients reach a database, for each database system. */
export const operationAccess = z.discriminatedUnion('system', [
  cassandraAccess.extend({ system: z.literal('cassandra') }),
  sqlAccess.extend({ system: z.literal('mysql') }),
  sqlAccess.extend({ system: z.literal('postgresql') }),
])
export type OperationAccess = z.infer<typeof operationAccess>

/** The settings for the clients in one zone. */
export function accessInZone(access: OperationAccess, zone: string): OperationAccess {
  if (access.system !== 'cassandra') return access
  const datacenter = access.datacenterByZone?.[zone]
  return datacenter === undefined ? access : { ...access, datacenter }
}

/** Runs the operations of workloads as an application would, but hides nothing. */
export interface OperationClient {
  /** Connects ahead of the first operation; each operation tries again if this fails. */
  connect(): Promise<void>
  /** Does one operation and returns its outcome; never throws. */
  run(operation: PlannedOperation): Promise<OperationAnswer>
  close(): Promise<void>
}

/** Opens a client of a database; nothing is sent yet. */
// oxlint-disable-next-line typescript/consistent-return -- the compiler knows that this is all
export function openOperationClient(access: OperationAccess): OperationClient {
  switch (access.system) {
    case 'cassandra':
      return new CassandraOperationClient(access)
    case 'mysql':
      return new MySqlOperationClient(access)
    case 'postgresql':
      return new PostgresqlOperationClient(access)
  }
}
