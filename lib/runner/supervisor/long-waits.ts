import { PROGRESS, type TimelineEvent } from '../../base/model/timeline.ts'

/** Shorter waits would only flicker. */
const LONG_MS = 3000

interface Wait {
  readonly what: string
  readonly beganMs: number
  /** Set if it reports its own progress, which says more. */
  hasProgress?: true
}

/** Follows the scenarios' waits, so that a step that takes long can say what it waits for. */
export class LongWaits {
  /** By scenario, the innermost last. */
  readonly #open = new Map<string, Wait[]>()
  readonly #told = new Map<string, Wait>()

  see(
    { kind, text = '' }: Pick<TimelineEvent, 'kind' | 'text'>,
    scenario: string,
    nowMs: number,
  ): void {
    const open = this.#open.get(scenario) ?? []
    this.#open.set(scenario, open)
    if (kind === 'wait.begin') open.push({ what: text, beganMs: nowMs })
    if (kind === PROGRESS) for (const wait of open) wait.hasProgress = true
    const ended = kind === 'wait.end' ? open.findLastIndex(({ what }) => what === text) : -1
    if (ended >= 0) open.splice(ended, 1)
  }

  /** The innermost long wait of each scenario, unless it was the last one returned. */
  news(nowMs: number): { readonly scenario: string; readonly text: string }[] {
    return [...this.#open].flatMap(([scenario, open]) => {
      const wait = open.at(-1)
      if (!wait || wait.hasProgress || nowMs - wait.beganMs < LONG_MS) return []
      if (this.#told.get(scenario) === wait) return []
      this.#told.set(scenario, wait)
      return { scenario, text: `waiting for ${wait.what}` }
    })
  }
}
