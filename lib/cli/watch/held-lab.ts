import type { StartedTarget, Target } from '../../cluster/targets/target.ts'

/** Keeps a lab up from one run to the next. */
export class HeldLab {
  readonly #started: StartedTarget[] = []
  #current: StartedTarget | undefined

  /** The same target, but a run's end doesn't stop it. */
  hold(target: Target): Target {
    return {
      ...target,
      start: async (options) => {
        if (!this.#current) {
          this.#current = await target.start(options)
          this.#started.push(this.#current)
        }
        return { ...this.#current, stop: () => Promise.resolve() }
      },
    }
  }

  /** Makes the next run ask for the lab's nodes again. */
  forgetNodes(): void {
    this.#current = undefined
  }

  /** Takes the lab down, unless it was up before or is to be kept. */
  async release(): Promise<void> {
    for (const started of this.#started.toReversed()) await started.stop()
  }
}
