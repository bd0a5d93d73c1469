import type { SafetyRules } from '../../base/model/safety-rules.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { unlessAborted } from '../../base/std/deadline.ts'
import type { PodRules } from '../manifests/own-pod.ts'

/** One step of bringing a target up or down, as the screen shows it. */
export interface StepEvent {
  readonly id: string
  readonly text: string
  readonly state: 'begin' | 'end' | 'fail'
  readonly elapsedMs?: number
}

/** A part of a lab that has ended by itself. */
export interface PartDeath {
  /** A sentence without its period. */
  readonly what: string
  readonly log: string
  readonly lastLines: readonly string[]
  /** False for a machine, which its group replaces. */
  readonly isFatal: boolean
}

export interface StartOptions {
  readonly onStep: (event: StepEvent) => void
  /** Says how far a long step is, such as the build of the lab. */
  readonly onProgress?: (event: Pick<StepEvent, 'id' | 'text'>) => void
  /** Aborted when the run is interrupted: the start then ends soon, and leaves nothing behind. */
  readonly signal: AbortSignal
  /** Called between the start and the stop of a lab. */
  readonly onDeath?: (death: PartDeath) => void
  /** For the dry runs by which a target finds out what it can do. */
  readonly podRules?: PodRules
}

/** A place for a run, and the way to reach it. */
export interface Target {
  readonly kind: TargetDescription['kind']
  /**
   * The key of the target, known before the start. Two runs with the same key would disturb each
   * other.
   */
  readonly lockKey: string
  /** The user's rules for a target that is shared with others; absent on the lab. */
  readonly rules?: SafetyRules
  /**
   * Starts the target, or connects to it.
   *
   * @throws PreflightError when it must be refused, LabError when the lab breaks.
   */
  start(options: StartOptions): Promise<StartedTarget>
}

/** A target that is ready for work. */
export interface StartedTarget {
  readonly description: TargetDescription
  /** UID of the namespace kube-system. */
  readonly clusterUid: string
  /** Facts about the EKS cluster behind it, from the kubeconfig. */
  readonly eks?: { readonly clusterName?: string; readonly account?: string }
  /** Whether stopping takes it down, because this run brought it up. */
  readonly owned: boolean
  /** Folder of the target's own logs on this machine. */
  readonly logsDir?: string
  /** Takes it down if it is owned; leaves it otherwise. Idempotent. */
  stop(): Promise<void>
}

/** Connects to an existing cluster, and reports that as a step. */
export async function reachTarget(
  context: string,
  { onStep, signal }: Pick<StartOptions, 'onStep' | 'signal'>,
  reach: () => Promise<StartedTarget>,
): Promise<StartedTarget> {
  const startedMs = performance.now()
  const step = { id: 'reach-cluster', text: `Reach the cluster of context ${context}` }
  const elapsed = () => ({ elapsedMs: Math.round(performance.now() - startedMs) })
  onStep({ ...step, state: 'begin' })
  try {
    const started = await unlessAborted(reach(), signal)
    onStep({ ...step, state: 'end', ...elapsed() })
    return started
  } catch (error) {
    onStep({ ...step, state: 'fail', ...elapsed() })
    throw error
  }
}
