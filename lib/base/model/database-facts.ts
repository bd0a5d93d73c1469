import type { DatabaseDefinition } from './database-definition.ts'
import type { DriverOptions } from './driver.ts'
import type { Capability } from './target.ts'

export const CLIENT_SETTINGS = [
  'writesTo',
  'readsFrom',
  'consistency',
  'replication',
  'statements',
  'load',
] as const
export type ClientSetting = (typeof CLIENT_SETTINGS)[number]

export function clientSettingsOf({ clientSettings }: DatabaseFacts): readonly ClientSetting[] {
  return clientSettings ?? ['writesTo', 'readsFrom']
}

/** A database's definition, with what only zonefall's own databases can say. */
export interface DatabaseFacts<
  Options = DriverOptions,
  Details = unknown,
> extends DatabaseDefinition<Options, Details> {
  /** The `options` of its own setups, by setup. The user's settings replace single ones. */
  readonly setupOptions?: Readonly<Record<string, DriverOptions>>
  /** The settings that say how its clients work. Default: `writesTo` and `readsFrom`. */
  readonly clientSettings?: readonly ClientSetting[]
  /** With fewer pods, nothing about the database can be tested. */
  readonly fewestReplicas: { readonly count: number; readonly why: string }
  /** The room that a server needs for so many bytes of filled rows. Absent if its driver has no `filler`. */
  readonly roomFor?: (bytes: number) => number
  /** Its folders in `manifests/` and `scenarios/`, one for each way to set it up. */
  readonly setups: readonly string[]
  /** The operator that makes the database's pods; absent if a StatefulSet makes them. */
  readonly operator?: Operator
  /** Changes that the scenarios of a setup make besides the deployment; for `zonefall plan`. */
  readonly calls?: (setup: string, scope: ScenarioScope) => readonly ChangingCall[]
}

/** A program in the cluster that makes a database's pods from one object in its manifests. */
export interface Operator {
  readonly title: string
  /** The kind of that object, and its API group: `Cluster`, `postgresql.cnpg.io`. */
  readonly kind: string
  readonly group: string
  /** What the scenarios declare that need such an object. */
  readonly capability: Capability
}

/** The objects that scenarios work on. */
export interface ScenarioScope {
  readonly isLab: boolean
  readonly namespace: string
  /** The names of the manifests' objects of a kind. */
  readonly namesOf: (kind: string) => readonly string[]
  readonly pods: readonly string[]
}

/**
 * A call that changes something: the API, the verb and resource (or the action), and names. A `*`
 * in a name stands for letters that are drawn when the object is made.
 */
export type ChangingCall = readonly [
  api: 'kubernetes' | 'ec2' | 'autoscaling' | 'scheduler' | 'fis' | 'arc-zonal-shift' | 'lab',
  call: string,
  targets: readonly string[],
]

/** The calls that create and delete these objects. */
export function madeAndDeleted(resource: string, ...names: readonly string[]): ChangingCall[] {
  return ['create', 'delete'].map((verb) => ['kubernetes', `${verb} ${resource}`, names])
}
