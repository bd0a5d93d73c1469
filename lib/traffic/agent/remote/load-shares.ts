import { listOf } from '../../../base/std/list-of.ts'
import type { EventSink } from '../../../cluster/kube/changes.ts'
import type { TakeOverRequest } from '../protocol.ts'

/**
 * @param silentMs the time since the last answer of the zone's agent
 * @param part see `RemoteAgent.part`
 */
export type IsAway = (zone: string, silentMs: number, part?: number) => boolean

interface Member {
  readonly agent: { readonly zone: string; readonly part?: number }
  readonly follower?: { readonly silentMs: number }
}

/**
 * Divides the load of the zones that are away among the others, and tells the timeline when that changes.
 * The agents with the same part stand in for each other.
 */
export class LoadShares {
  readonly #members: readonly Member[]
  readonly #isAway: IsAway
  readonly #events: EventSink
  #told = ''

  constructor(members: readonly Member[], isAway: IsAway, events: EventSink) {
    this.#members = members
    this.#isAway = isAway
    this.#events = events
  }

  of(zone: string, part = 0): TakeOverRequest {
    const members = this.#members.filter(({ agent }) => (agent.part ?? 0) === part)
    const all = members.map(({ agent }) => agent.zone)
    const away = members
      .filter(({ agent, follower }) => this.#isAway(agent.zone, follower?.silentMs ?? 0, part))
      .map(({ agent }) => agent.zone)
    // An agent that is cut off may still answer us. It sends only its own share.
    if (away.includes(zone)) return { away: [], zonesCarried: 1 }
    const left = all.filter((one) => !away.includes(one))
    if (part === 0 && away.join() !== this.#told) {
      const text =
        away.length === 0
          ? 'Each zone sends its own share of the load again.'
          : `The load of ${listOf(away)} moves to ${listOf(left)}.`
      this.#events.emit({ kind: 'clients.takeover', subject: 'clients', text, data: { away } })
      this.#told = away.join()
    }
    return { away, zonesCarried: all.length / left.length }
  }
}
