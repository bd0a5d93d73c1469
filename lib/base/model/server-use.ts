import { z } from 'zod'

/** What the database's container of one server may use, and what it has used. CPU time is in cores. */
export const serverUseSchema = z.object({
  pod: z.string(),
  requestCores: z.number().exactOptional(),
  limitCores: z.number().exactOptional(),
  limitBytes: z.number().exactOptional(),
  /** Absent if its cgroup could not be read. */
  used: z
    .object({
      cores: z.number(),
      /** The periods of its CPU limit in which it had work, and those in which it had to wait. */
      periods: z.number(),
      throttled: z.number(),
      /** Without the page cache, which the kernel can take back. */
      bytes: z.number(),
    })
    .exactOptional(),
})
export type ServerUse = z.infer<typeof serverUseSchema>

/** The zone of a server whose Node could not be read. It counts as a survivor. */
export const UNKNOWN_ZONE = ''

/** Some seconds of a running server, on the clients' clock. */
export const serverSpanSchema = serverUseSchema.extend({
  zone: z.string(),
  fromNs: z.number(),
  untilNs: z.number(),
})
export type ServerSpan = z.infer<typeof serverSpanSchema>

/** `250m`, as manifests write it; rounded up. */
export function coresText(cores: number): string {
  return `${Math.ceil(cores * 1000 - 1e-6)}m`
}
