import type { LeftOut, Variable } from '../../cluster/manifests/repository/source.ts'
import type { Assessment } from '../../discovery/survey/assess.ts'

/** What puts databases at risk when a zone is lost. `survey --json` prints it. */
export interface Survey {
  /** Rises when a field is removed or gets another meaning. */
  readonly version: 2
  /** Null for files. */
  readonly context: string | null
  readonly files: readonly string[]
  /** Whether the pods are those that manifests would make, in assumed zones. */
  readonly isPlanned: boolean
  /** Null: all namespaces. */
  readonly namespace: string | null
  /** How many nodes are in each zone. */
  readonly nodesByZone: Readonly<Record<string, number>>
  /** Kinds that the user may not list; facts from them are missing. */
  readonly notListed: readonly string[]
  /** Optional kinds that the user may not read. */
  readonly notRead: readonly string[]
  readonly databases: readonly SurveyedDatabase[]
  /** By `NAMESPACE/NAME`: the command that tests a running database, if it has a driver. */
  readonly proofs: Readonly<Record<string, string>>
  /** For files: `db.yaml:12` for the `object` of each risk. Where two sources have an object, it is the first one's. */
  readonly origins: Readonly<Record<string, string>>
  /** The parts of the files that were not read. */
  readonly leftOut: readonly LeftOut[]
  /** The variables in databases for which the files have no value. */
  readonly variables: readonly UnsetVariable[]
  /** If no database was checked: the files that mention one. */
  readonly mentions: readonly string[]
  /** Remarks on the YAML of files that are in no database's folder. */
  readonly notices: readonly string[]
}

/** Only a survey of files has the fields after the second. */
export interface SurveyedDatabase extends Assessment {
  readonly hasDriver?: boolean
  /** In a cluster: the command that tests a copy of it on the lab. */
  readonly copy?: string
  /** The file, folder, overlay or chart that deploys it. */
  readonly source?: string
  /** `db.yaml:12` */
  readonly origin?: string
  /** The place of the `object` of each risk. */
  readonly origins?: Readonly<Record<string, string>>
  /** Set if its manifests were not read, so that no rule was applied. */
  readonly isUnread?: true
  /** The reason in the annotation `zonefall.io/accept-unread`, with which it fails no gate. */
  readonly unreadAccepted?: string
  /** For a chart that was not rendered: the command that renders and surveys it. */
  readonly render?: string
  /** The command that tests it on the lab. */
  readonly run?: string
  /** In place of `run`: why no command deploys what was judged. */
  readonly noCommand?: string
  /** What must change before that command can begin. */
  readonly obstacle?: string
  /** For a chart with risks: the command that shows whether other values have fixed them. */
  readonly recheck?: string
}

export interface UnsetVariable extends Variable {
  readonly origin: string
}

/** Whether the rules were applied to it as a database. */
export function wasChecked({ isUnread, notADatabase }: SurveyedDatabase): boolean {
  return !isUnread && notADatabase === undefined
}

/** Whether it was meant to be read and could not be, so that no gate passes. */
export function isBroken({ kind }: LeftOut): boolean {
  return kind === 'invalid' || kind === 'unresolved'
}

/** Whether the databases must be told apart by their sources. */
export function hasSeveralSources({ databases }: Survey): boolean {
  return databases.some(({ source }) => source !== databases[0]?.source)
}
