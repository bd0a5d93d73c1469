import type { Fact } from '../../base/model/fact.ts'
import type { Configuration } from '../server-config/configuration.ts'
import type { Part } from './parts.ts'
import type { Surroundings } from './surroundings.ts'

/** How one system shows the mistakes that many systems allow. The rules for them name no product. */
export interface Pitfalls {
  readonly probes?: ProbeSigns
  /** The settings by which a workload names the other members of its cluster. */
  readonly memberLists?: (workload: Configuration) => Fact<string>[]
  /** Whether these lists are no seeds: a server that they lack doesn't join by itself. */
  readonly listsAllVoters?: (config: Configuration) => boolean
  /** The settings by which a server finds the others, if they don't show who the members are. */
  readonly seedLists?: (workload: Configuration) => Fact<string>[]
  /** The settings by which a replica or a witness names the servers that it follows. */
  readonly followed?: (workload: Configuration) => Fact<string>[]
  /** Reads lists of members from the scripts of a namespace, if no setting has it. */
  readonly listsInScripts?: (scripts: string) => readonly string[]
  readonly zoneName?: ZoneName
  /** The setting with which a server founds a cluster each time it starts. */
  readonly founder?: (workload: Configuration) => Founder | undefined
  /** The lines with which HAProxy finds the primary. Set if only one server ever takes writes. */
  readonly primaryCheck?: string
  /** Where its proxy sends the clients, if the proxy finds no other servers by itself. */
  readonly proxyRoutes?: (proxy: Configuration) => ProxyRoute[]
  /** How to make its proxy close the connections to a lost server, unless it does. */
  readonly proxyTimeoutFix?: (proxy: Part, around: Surroundings) => string | undefined
}

/** The hosts among which a proxy chooses for some of its clients. */
export interface ProxyRoute {
  /** As the end of "the clients of …". */
  readonly name: string
  readonly hosts: readonly string[]
  /** The proxy's ports that lead there. Default: all. */
  readonly ports?: readonly number[] | undefined
  /** Why the proxy stays with its only host, as a sentence. Default: it knows no other. */
  readonly why?: string
  /** What to do if it has only one server. */
  readonly fix: string
}

/** Each pattern is matched against all that a probe runs, with the values of its variables. */
export interface ProbeSigns {
  /** The questions that fail while any member is away. */
  readonly needsAll?: readonly RegExp[]
  /** The questions whose answer is the number of live members. */
  readonly countsMembers?: RegExp
  /** The same, without the member that answers. */
  readonly countsOthers?: RegExp
  /** How a client finds its server if its command line names none. */
  readonly defaultHost?: DefaultHost
  /** A probe that asks only about its own server. */
  readonly instead: string
}

export interface DefaultHost {
  readonly variables: readonly string[]
  /** Matches a command that runs such a client. */
  readonly client: RegExp
  /** Matches a command that names a host itself. */
  readonly namesHost: RegExp
}

/** The setting by which a server tells its zone, so that the replicas of a key are kept apart. */
export interface ZoneName {
  readonly setting: string
  readonly valuesOf: (workload: Configuration) => Fact<string>[]
  /** How to set it from the variable ZONE. */
  readonly fromVariable: string
  /** Whether servers that all give one name get no second copy at all. */
  readonly needsSeveral?: (config: Configuration) => boolean
}

export interface Founder {
  readonly setting: string
  /** False if the server may refuse to start instead. */
  readonly isForced: boolean
  /** Set if a script uses the setting under a condition that is too hard to read. */
  readonly isUnclear?: boolean
  /** Replaces the advice to remove the setting. */
  readonly fix?: string
}
