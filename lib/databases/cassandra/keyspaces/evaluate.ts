/** What a series of statements leaves of the keyspaces, wherever those statements are. */
import type { Statement } from './in-scripts.ts'

/** From the weakest to the strongest. */
const CERTAINTIES = ['none', 'possible', 'certain'] as const
export type Certainty = (typeof CERTAINTIES)[number]

export interface Step {
  readonly verb: 'CREATE' | 'ALTER' | 'DROP'
  /** As Cassandra stores it. It has a `$` if a variable stands for it. */
  readonly name: string
  /** Undefined unless it shows the replication in full. */
  readonly statement: Statement | undefined
  /** Whether anything sends it to Cassandra. One that nothing sends may raise a risk, but mends none. */
  readonly sending: Certainty
}

/** A statement whose replication the keyspace may have in the end. */
export type Left<One extends Step> = One & {
  /** The statement that may have replaced it. */
  doubtedBy?: One
  /** The DROP that certainly follows it. It stays in the list, because that may only tidy up. */
  droppedBy?: One
}

/**
 * A statement is replaced only by one that is certainly sent, certainly later, and certainly changes the keyspace. A
 * second CREATE replaces nothing by itself, because either may run first.
 *
 * @param steps a step may follow only those before it
 */
export function keyspacesLeft<One extends Step>(
  steps: readonly One[],
  follows: (later: One, earlier: One) => Certainty,
): Left<One>[] {
  return [...Map.groupBy(steps, ({ name }) => name).values()].flatMap((ofKeyspace) => {
    const left = new Set<Left<One>>()
    let hasDrop = false
    for (const step of ofKeyspace) {
      hasDrop ||= step.verb === 'DROP'
      for (const earlier of step.verb === 'CREATE' && !hasDrop ? [] : left) {
        const before = step.verb === 'CREATE' ? earlier.droppedBy : earlier
        if (!before) continue
        const effect = weakestOf(step.sending, follows(step, before), changes(step, earlier))
        if (effect === 'possible') earlier.doubtedBy ??= step
        if (effect !== 'certain') continue
        if (step.verb === 'DROP') earlier.droppedBy = step
        else left.delete(earlier)
      }
      if (step.verb !== 'DROP') left.add({ ...step })
    }
    return [...left]
  })
}

function weakestOf(...all: readonly Certainty[]): Certainty {
  return CERTAINTIES.find((one) => all.includes(one)) ?? 'certain'
}

/**
 * From one NetworkTopologyStrategy to another, `replication_factor` counts only for datacenters without replicas. The
 * others keep their number, unless the statement names them.
 */
function changes({ verb, statement: later }: Step, { statement: earlier }: Step): Certainty {
  if (verb !== 'ALTER') return 'certain'
  if (!later) return 'possible'
  if (later.isSimple || earlier?.isSimple || !later.keys.includes('replication_factor'))
    return 'certain'
  const named = later.keys.filter((key) => key !== 'replication_factor')
  if (earlier?.keys.every((key) => named.includes(key))) return 'certain'
  return earlier && named.length === 0 ? 'none' : 'possible'
}
