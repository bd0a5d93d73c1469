import { PreflightError } from '../../base/model/errors.ts'
import type { Obstacle } from '../../cluster/manifests/stand-ins/stand-in.ts'

/** Collects the reasons against a run, so that the user can fix them all before the next try. */
export class Obstacles {
  readonly #errors = new Map<string, PreflightError>()

  get isEmpty(): boolean {
    return this.#errors.size === 0
  }

  include(other: Obstacles): void {
    for (const [text, error] of other.#errors) this.#errors.set(text, error)
  }

  add(obstacles: readonly Obstacle[]): void {
    for (const { text, todo } of obstacles)
      this.#errors.set(text, new PreflightError(text, { hint: todo }))
  }

  /** Notes the refusal of a check, and goes on. */
  async check(work: () => unknown): Promise<void> {
    try {
      await work()
    } catch (error) {
      if (!(error instanceof PreflightError)) throw error
      this.#errors.set(error.message, error)
    }
  }

  /** @throws PreflightError with all of them, if there are any */
  refuse(): void {
    const errors = [...this.#errors.values()]
    if (errors.length > 1) {
      const items = errors.map(({ message, hint = '' }) =>
        `${message}\n${hint}`.trimEnd().replaceAll('\n', '\n  '),
      )
      throw new PreflightError([`The run has ${errors.length} obstacles:`, ...items].join('\n- '))
    }
    if (errors[0]) throw errors[0]
  }
}
