import type { Run } from '../../engine/run.ts'
import type { ExistingDatabase } from '../../model/existing-database.ts'
import type { Database } from '../database.ts'
import { Deployment } from './deployment.ts'

/** Attaches to a database that somebody else has deployed. */
export function attachExisting(
  run: Run,
  found: ExistingDatabase,
  database: Database,
): Promise<Deployment> {
  const { workload, access } = found
  return Deployment.attach(run, { database, workload, access, found, owned: undefined })
}
