import type { Risk, Severity } from '../../base/model/risk.ts'
import type { Topology } from '../../base/model/topology.ts'
import type { Layout } from './layout.ts'
import type { Outlook } from './outlook.ts'
import type { Part } from './parts.ts'
import type { Surroundings } from './surroundings.ts'
import type { ClientPorts } from './client-ports.ts'
import type { Reading } from './reading.ts'
import type { Pitfalls } from './pitfalls.ts'
import type { SchemaFile, SchemaScript } from './schema-file.ts'

/** A database that `discover` has found, and all that rules may know about it. */
export interface Subject extends Layout {
  readonly system?: ClientPorts | undefined
  readonly topology: Topology
  readonly pitfalls?: Pitfalls | undefined
  readonly reading: Reading
  readonly outlook: Outlook
  readonly proxies: readonly Part[]
  readonly around: Surroundings
  readonly schemas?: readonly SchemaFile[] | undefined
  /** The scripts of other namespaces and sources that may reach it. */
  readonly strayScripts?: readonly SchemaScript[] | undefined
  /** Whether the question is about its manifests, whose pods will be placed anew elsewhere. */
  readonly isRedeployed: boolean
}

export interface Finding extends Omit<Risk, 'id' | 'severity'> {
  /** Only if it is lower than the rule's. */
  readonly severity?: Severity
  /** The object to change, if it isn't the database's own; see `objectOf`. */
  readonly object?: string | undefined
}

export interface Rule<Input = Subject> {
  /** Users' annotations and reports name it, so it never changes. */
  readonly id: string
  /** The highest that it gives. */
  readonly severity: Severity
  /** When it applies. For a serious risk that a survey finds, the page of rules shows the first sentence. */
  readonly summary: string
  /** A low finding turns "no risk found" into "can't tell". */
  readonly isDoubt?: true
  /** Such a finding means that something was not read, or not applied. */
  readonly doubtsUnread?: true
  /** A run leaves it out: it asks the servers instead, or the rule is about the cluster's state. */
  readonly isSurveyOnly?: true
  /** It needs only the number and the places of the pods, which an operator's object shows too. */
  readonly needsOnlyPlaces?: true
  /** Only `plan` or a run raises it. */
  readonly isRunOnly?: true
  /** A pure function. Without one, only what a run sees raises the rule; see `causeOf`. */
  readonly find?: (input: Input) => readonly Finding[]
}

/** A rule that needs no object, so that it can judge the answers of servers too. */
export interface TopologyRule extends Rule<Pick<Subject, 'topology'>> {
  /** Whether servers have given all facts that it reads. What the objects say then no longer counts. */
  readonly isAnswered?: (topology: Topology) => boolean
}
