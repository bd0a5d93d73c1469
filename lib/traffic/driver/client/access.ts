import { z } from 'zod'
import { loginFiles } from '../login/login-files.ts'

/** The deadline of an operation, unless a load sets another. */
export const OPERATION_DEADLINE_MS = 5000
/** The time limit of a driver's `setUp` or `tearDown`, connecting included. */
export const SCHEMA_CHANGE_MS = 45_000
/** For so long, an application uses an address that DNS or a directory has not confirmed again. */
export const ADDRESS_CACHE_MS = 30_000
/**
 * The age at which a connection is replaced, unless it is a kept one. Only a new connection needs
 * DNS, and only then does a Service choose a server.
 */
export const CONNECTION_LIFETIME_MS = 10_000

const addresses = z
  .array(
    z.object({
      host: z.string(),
      port: z.int(),
      /** The place of the pod with this name, before any fault. */
      ip: z.string().exactOptional(),
      zone: z.string().exactOptional(),
    }),
  )
  .readonly()
export type PlacedAddress = z.infer<typeof addresses>[number]

const pinnedServer = z.object({ host: z.string(), port: z.int(), isOnlyWriter: z.boolean() })
export type PinnedServer = z.infer<typeof pinnedServer>

const options = z.record(z.string(), z.unknown())

/** The settings with which clients reach a database. They hold no secret. */
export const operationAccess = z.object({
  /** The name of the database's definition. */
  system: z.string(),
  dataName: z.string().regex(/^zonefall[a-z0-9_]*$/),
  /**
   * The name or address for writes, and for reads of the latest state. Clients try each address of
   * a name. Absent: they try each of `servers`.
   */
  writesTo: z.string().exactOptional(),
  /** The name or address of servers that may lag, for the other reads. */
  readsFrom: z.string().exactOptional(),
  port: z.int(),
  servers: addresses.exactOptional(),
  /** If set, the driver's `locate` is asked first. */
  helpers: z.record(z.string(), addresses).exactOptional(),
  /**
   * Set if the clients stand for the user's application. They then cache what DNS said, and keep
   * some connections for as long as they work. Their reads have connections of their own, so that
   * writes that hang don't hold them up.
   */
  application: z.object({ readPort: z.int(), isProxied: z.boolean() }).exactOptional(),
  /**
   * The zone that a partition will cut off. Its client makes the writes that can get lost, so it
   * keeps old addresses for any time. It sends some writes straight to the server `pinnedTo`.
   */
  cutOff: z.object({ zone: z.string(), pinnedTo: pinnedServer.exactOptional() }).exactOptional(),
  /** The operations a second of one zone, if a rate was stated. */
  statedPerSecond: z.number().exactOptional(),
  /** The time limit of an operation from its start, connecting included. */
  deadlineMs: z.number().positive(),
  /** The login files that the database asks for; absent: no password. */
  login: loginFiles.exactOptional(),
  options: options.exactOptional(),
  /** Replaces single `options` for the clients in these zones. */
  optionsByZone: z.record(z.string(), options).exactOptional(),
})
export type OperationAccess = z.infer<typeof operationAccess>

/** The settings for the clients in one zone. */
export function accessInZone(access: OperationAccess, zone: string): OperationAccess {
  const distance = (address: PlacedAddress): number => Number(address.zone !== zone)
  const helpers = Object.entries(access.helpers ?? {}).map(
    ([name, all]) => [name, all.toSorted((a, b) => distance(a) - distance(b))] as const,
  )
  const { cutOff, ...common } = access
  return {
    ...common,
    ...(cutOff?.zone === zone && { cutOff }),
    ...(access.helpers && { helpers: Object.fromEntries(helpers) }),
    options: { ...access.options, ...access.optionsByZone?.[zone] },
  }
}
