import type { Ec2 } from '../cluster/aws/ec2.ts'
import type { Copies } from '../migrate/copies.ts'
import type { InstanceShell, ShellHost } from '../migrate/instance-shell.ts'
import type { ScenarioContext } from '../runner/scenario/context.ts'
import type { Consistency, PodSession } from './cassandra/driver/pod-session.ts'
import { REPLICATION_FACTOR } from './cassandra/facts.ts'
import type { PodConnection } from './sql/pod-connection.ts'

/** The places in the code of single databases where a planted defect can take hold; see `Seams`. */
export interface DatabaseSeams {
  /** Copies of each row in the tutorial's keyspace. */
  readonly replicationFactor: number
  /** Whether keyspaces spread their copies over racks, where the setup has racks. */
  readonly usesRacks: boolean
  /** Around a write. The write counts as acknowledged when this returns. */
  write(context: ScenarioContext, write: () => Promise<void>): Promise<void>
  /** The consistency level at which rows are read. */
  consistency(asked: Consistency): Consistency
  /** The copied volumes, from which a migration makes persistent volumes and claims. */
  copies(ec2: Ec2, copies: Copies): Promise<Copies>
  /** Before a legacy cluster is looked at for the last time. */
  beforeSourceIsRead(legacy: LegacySource): Promise<void>
  /** Around the command that makes a replica stop receiving. */
  holdBack(stop: () => Promise<void>): Promise<void>
  /** Before a replica is made the primary. */
  beforePromotion(replica: PodConnection): Promise<void>
}

/** The machines that a migration copies, and the ways to reach them. */
export interface LegacySource {
  readonly shell: InstanceShell
  readonly machines: readonly ShellHost[]
  session(machine: ShellHost): Promise<PodSession>
}

const nothing = (): Promise<void> => Promise.resolve()

const NO_SABOTAGE: DatabaseSeams = {
  replicationFactor: REPLICATION_FACTOR,
  usesRacks: true,
  write: (_context, write) => write(),
  consistency: (asked) => asked,
  copies: (_ec2, copies) => Promise.resolve(copies),
  beforeSourceIsRead: nothing,
  holdBack: (stop) => stop(),
  beforePromotion: nothing,
}

/** A planted defect puts these among the scenario's seams. */
export function databaseSeams({ seams }: Pick<ScenarioContext, 'seams'>): DatabaseSeams {
  return { ...NO_SABOTAGE, ...seams }
}
