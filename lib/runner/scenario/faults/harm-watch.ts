import { setTimeout as delay } from 'node:timers/promises'
import type { AnyFault, FaultPlan } from '../../../faults/fault.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import type { Cause } from '../../../base/model/risk.ts'
import { STORY } from '../../../base/model/timeline.ts'
import { type MountedClaim, mountedClaims, readSpace } from '../../../cluster/probes/free-space.ts'
import { readRisks } from '../../../discovery/rules/read-risks.ts'
import { stopRun } from '../../run/run-stop.ts'
import {
  crashHarm,
  harmCauses,
  healedEarlyText,
  volumeHarm,
  type VolumeSample,
} from '../../../verdict/harm.ts'
import type { ScenarioContext } from '../context.ts'
import { restartsBetween } from '../zone-test/restarts.ts'

type WatchedVolume = MountedClaim & { readonly samples: VolumeSample[] }

const PAUSE_MS = 2000

const latest = new WeakMap<ScenarioContext, HarmWatch>()

/** The watch of a scenario's latest fault; undefined unless it tests a running database. */
export function harmWatchOf(context: ScenarioContext): HarmWatch | undefined {
  return latest.get(context)
}

/** Watches the servers of a running database for as long as one fault lasts. */
export class HarmWatch {
  volumes: readonly WatchedVolume[] = []
  harm: Cause | undefined
  readonly #context: ScenarioContext
  readonly #found = Promise.withResolvers<Cause>()
  #isOver = false

  constructor(context: ScenarioContext) {
    this.#context = context
  }

  /** Resolves when the fault must end, and otherwise never. */
  get found(): Promise<Cause> {
    return this.#found.promise
  }

  /**
   * Call it right before the injection. It does nothing for a database that the run has deployed.
   *
   * @throws InconclusiveError if a volume is too full for a fault, or if the last fault had to be ended
   */
  async start(
    { closesNodesBy }: Pick<AnyFault, 'closesNodesBy'>,
    { touches }: FaultPlan,
  ): Promise<void> {
    const context = this.#context
    const { deployment } = context.state
    if (!deployment || deployment.owned) return
    const earlier = latest.get(context)?.harm
    if (earlier) throw await this.errorOf(earlier, healedEarlyText(earlier))
    latest.set(context, this)
    const servers = await deployment.pods()
    // A server on a node that is only cordoned or slow still writes, and can still be asked.
    const reachable = servers.filter(
      ({ spec }) => closesNodesBy !== 'taint' || !touches.includes(`node/${spec?.nodeName}`),
    )
    this.volumes = reachable
      .flatMap(mountedClaims)
      .map((claim) => Object.assign(claim, { samples: [] }))
    const full = (await Promise.all(this.volumes.map((one) => this.#measure(one)))).find(Boolean)
    if (full)
      throw await this.errorOf(
        full,
        `The run did not begin the fault, because a volume could fill up. ${full.reason}`,
      )
    context.atEnd(async () => this.stop())
    for (const volume of this.volumes) void this.#repeat(() => this.#measure(volume))
    const spared = reachable.filter(({ metadata }) => !touches.includes(`pod/${metadata?.name}`))
    void this.#repeat(async () => {
      const restarts = restartsBetween(spared, await deployment.pods(), [])
      return crashHarm(
        restarts.filter(({ container }) => container === deployment.workload.container),
      )
    })
  }

  stop(): void {
    this.#isOver = true
  }

  /** The error that ends a scenario for this harm, with the risks that explain it. */
  async errorOf(harm: Cause, text: string): Promise<InconclusiveError> {
    const { run, databaseNamespace: namespace } = this.#context
    const risks = await readRisks(
      run.cluster,
      { namespace, pods: this.volumes.map(({ pod }) => pod) },
      false,
    ).catch(() => [])
    const known = harmCauses(harm, risks)
      .slice(1)
      .map(({ id, reason, fix }) => `${reason} (${id}) ${fix}`)
    return new InconclusiveError(text, { hint: [harm.fix, ...known].join('\n') })
  }

  async #measure(volume: WatchedVolume): Promise<Cause | undefined> {
    const space = await readSpace(this.#context.run.cluster, volume)
    if (space) volume.samples.push({ atMs: performance.now(), ...space })
    return volumeHarm(volume)
  }

  /** Each question has its own loop, so that a server that hangs doesn't hide another's harm. */
  async #repeat(ask: () => Promise<Cause | undefined>): Promise<void> {
    while (!this.#isOver) {
      // The next round asks again.
      const harm = await ask().catch(() => undefined)
      if (harm) this.#report(harm)
      await delay(PAUSE_MS, undefined, { ref: false })
    }
  }

  #report(harm: Cause): void {
    if (this.#isOver) return
    this.stop()
    this.harm = harm
    this.#found.resolve(harm)
    const { run, control } = this.#context
    const text = healedEarlyText(harm)
    run.timeline.emit({ kind: STORY, text })
    control.evidence({ check: 'the database is not harmed', verdict: 'unknown', summary: text })
    stopRun(run, 'The run stops, because a fault was about to damage your database.')
  }
}
