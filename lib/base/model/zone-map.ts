import { z } from 'zod'

/** A `voter` has a vote in the election of a primary. */
const podRoleSchema = z.enum(['primary', 'voter', 'proxy', 'operator'])
export type PodRole = z.infer<typeof podRoleSchema>

/** Kind of the timeline's event that says what some pods do for the database. */
export const ROLES = 'database.roles'

/** The data of that event. `node` places a pod whose namespace the run doesn't watch. */
export const rolesSchema = z.object({
  pods: z.array(
    z.object({ name: z.string(), roles: z.array(podRoleSchema), node: z.string().optional() }),
  ),
})
export type Roles = z.infer<typeof rolesSchema>

const mappedPodSchema = z.object({
  name: z.string(),
  roles: z.array(podRoleSchema).readonly(),
  /** Set if it was seen not to be Ready. */
  isDown: z.literal(true).exactOptional(),
})
export type MappedPod = z.infer<typeof mappedPodSchema>

const mappedZoneSchema = z.object({
  zone: z.string(),
  /** Set while the zone has no power or is cut off. */
  isLost: z.literal(true).exactOptional(),
  nodes: z
    .array(
      z.object({
        name: z.string(),
        isDown: z.literal(true).exactOptional(),
        pods: z.array(mappedPodSchema).readonly(),
      }),
    )
    .readonly(),
})
export type MappedZone = z.infer<typeof mappedZoneSchema>

/** Where the nodes and pods were. */
export const zoneMapSchema = z.object({
  beforeFault: z.array(mappedZoneSchema).readonly(),
  /** Absent if nothing was healed. */
  beforeHeal: z.array(mappedZoneSchema).readonly().exactOptional(),
  /** The pods that waited for a node then. */
  pending: z.array(z.string()).readonly(),
  /** The moment when most was away. Set only if no pod was away and no zone lost before the heal. */
  atWorst: z
    .object({
      /** Since the injection. */
      atMs: z.number(),
      zones: z.array(mappedZoneSchema).readonly(),
      pending: z.array(z.string()).readonly(),
    })
    .exactOptional(),
})
export type ZoneMap = z.infer<typeof zoneMapSchema>
