import { ZonefallError } from '../../base/model/errors.ts'
import { NotReplicatedError } from '../../base/model/no-replication.ts'
import { WaitTimeoutError } from '../../base/std/poll.ts'
import type { Deployment } from '../../runner/scenario/deployment/deployment.ts'
import { LoginRefusedError } from '../../traffic/driver/login/login-problem.ts'

/** What the servers say about their replication. */
export interface ServerHealth {
  readonly problems: readonly string[]
  /** All pods, if each takes writes and none has a link to another. */
  readonly independent?: readonly string[] | undefined
  /** Servers that each take writes for a cluster of their own, with its majority. */
  readonly rivals?: readonly string[]
}

/** A sidecar or an operator may set up replication only after the pods are Ready. */
const SETUP_MS = 60_000

declare module '../../runner/scenario/deployment/deployment-memory.ts' {
  interface DeploymentMemory {
    /** Since when the servers are independent; Infinity once they have replicated. */
    independentSinceMs?: number | undefined
    /** The rivals of the last look. */
    lastRivals?: readonly string[]
  }
}

/**
 * The problems that `ask` finds; undefined when all is well.
 *
 * @throws NotReplicatedError if the servers have never replicated, and nobody makes them
 */
export async function serverProblems(
  { memory }: Pick<Deployment, 'memory'>,
  ask: () => Promise<ServerHealth>,
  nowMs: number = performance.now(),
): Promise<readonly string[] | undefined> {
  const {
    problems,
    independent,
    rivals = [],
  } = await ask().catch((error: unknown): ServerHealth => ({
    problems: [asState(error)],
  }))
  // The servers don't answer at the same moment, so it takes two looks to be certain.
  const isCertain = rivals.length > 0 && rivals.join() === memory.lastRivals?.join()
  memory.rivalPrimaries = isCertain ? rivals : undefined
  memory.lastRivals = rivals
  const sinceMs = problems.length === 0 ? Infinity : (memory.independentSinceMs ?? nowMs)
  if (independent && nowMs - sinceMs >= SETUP_MS) throw new NotReplicatedError(independent)
  memory.independentSinceMs = independent || sinceMs === Infinity ? sinceMs : undefined
  return problems.length === 0 ? undefined : problems
}

/**
 * One look of a wait for a switchover: true if this pod is the primary, or else what was seen. The
 * old primary may end its connections at any moment, even just after it seemed healthy.
 */
export async function lookForPrimary(
  pod: string,
  readPrimary: () => Promise<string | undefined>,
): Promise<true | string> {
  try {
    const primary = await readPrimary()
    return primary === pod || `The primary is ${primary ?? 'unknown'}.`
  } catch (error) {
    return asState(error)
  }
}

/** A server that is starting or stopping doesn't answer. That is a state, and no reason to stop. */
function asState(error: unknown): string {
  // The login was tried for long enough, even for a server that has just started.
  if (error instanceof LoginRefusedError) throw error
  if (error instanceof ZonefallError || error instanceof WaitTimeoutError) return error.message
  throw error
}
