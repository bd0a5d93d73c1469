import { z } from 'zod'
import { databaseAccessSchema } from './database-access.ts'

/** The setup of `--existing`: its scenarios are `existing/each-zone/…`. */
export const EXISTING_SETUP = 'existing'

/** What `plan` and the consent say about a test of a database that others use. */
export const POWER_CUT_WARNING =
  "An outage is a real power cut. It can lose other clients' recent writes, just as it can lose the test's own."

const labels = z.record(z.string(), z.string())

const set = z.object({
  /** The name of the pods' owner, whatever its kind is. */
  statefulSet: z.string(),
  firstOrdinal: z.int(),
  replicas: z.int(),
  claims: z.array(z.object({ template: z.string() })),
  /** Empty if its pods have no DNS names. */
  governingService: z.string(),
})

/** A `Workload`, as the pods show it. Don't compute names of pods or claims from it. */
const workload = z.object({
  namespace: z.string(),
  sets: z.tuple([set], set),
  replicas: z.int(),
  container: z.string(),
  image: z.string().exactOptional(),
  services: z.array(z.object({ name: z.string(), selector: labels })),
  port: z.int(),
  owner: z.string(),
  selector: labels,
})

/** A database that was found in a cluster. It names Secrets, and never has their content. */
export const existingDatabaseSchema = z.object({
  /** `NAMESPACE/NAME`, as `survey` prints it and the consent names it. */
  name: z.string(),
  /** The name of its definition: `postgresql`. */
  database: z.string(),
  /** Selects exactly its servers, whichever role they have. */
  pods: z.object({ namespace: z.string(), selector: z.string() }),
  /** Its other workloads, in the same namespace. A witness votes, but has no data. */
  companions: z.array(
    z.object({
      role: z.enum(['proxy', 'witness']),
      kind: z.string(),
      name: z.string(),
      selector: z.string(),
    }),
  ),
  /** The Services that lead to it or its companions. Others may lead to another database. */
  services: z.array(z.string()),
  workload,
  /** The user's settings, and what was found besides. Its Secrets are in the pods' namespace. */
  access: databaseAccessSchema,
  /** The operations a second that the run is asked to send. */
  rate: z.number().exactOptional(),
  /** The ports of the definition's helpers, where the servers' settings name them. */
  helperPorts: z.record(z.string(), z.int()).exactOptional(),
  /** The pods have the password as plain text, so the run makes a Secret beside them. */
  makesSecret: z.literal(true).exactOptional(),
})
export type ExistingDatabase = z.infer<typeof existingDatabaseSchema>

/** By the name of the setup. */
export type ExistingBySetup = Readonly<Record<string, ExistingDatabase>>
