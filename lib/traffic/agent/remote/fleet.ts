import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises'
import { deadlineSignal } from '../../../base/std/deadline.ts'
import { explainApiError, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import type { GivenReceipt, OperationRecord } from '../../../base/model/operation.ts'
import { inTime, poll } from '../../../base/std/poll.ts'
import { accessInZone, type OperationAccess } from '../../driver/client/access.ts'
import { type Agenda, agendaOf, type Orders, ordersOf } from '../../workloads/agenda.ts'
import { completeHistory } from '../../workloads/complete-history.ts'
import type { LoadPlan } from '../../workloads/load-plan.ts'
import { ordersOfPart } from '../../workloads/parts.ts'
import { BackgroundLog } from './background-log.ts'
import { AgentFollower } from './follow-agent.ts'
import { type FleetOptions, installAgents } from './install-agents.ts'
import { type IsAway, LoadShares } from './load-shares.ts'
import { ReceiptLog } from './receipt-log.ts'
import type { RemoteAgent } from './remote-agent.ts'
import { AgentUnreachable, untilReached } from './transport.ts'

/** A zone's history, whole, on the run's clock. */
export interface ZoneHistory {
  readonly zone: string
  readonly records: readonly OperationRecord[]
  /** The largest difference between its times and the run's clock. */
  readonly uncertaintyNs: number
  /** Whether one of its agents could not be asked at the end. */
  readonly isLost: boolean
  /** How many operations left no record: they count as `info`. */
  readonly withoutRecord: number
  /** Records of a process whose clock could never be compared. */
  readonly unmeasured: number
}

/** One agent and its orders. */
interface Member {
  readonly agent: RemoteAgent
  follower?: AgentFollower
  isLost: boolean
  /** In the order in which they were loaded. After `untilNs`, nothing of the schedule was sent. */
  loads: { readonly agenda: Agenda; untilNs?: number; readonly isSurge?: true }[]
}

/** Time between the order to start and the start, so that all agents have received the order. */
const HEAD_START_NS = 1.5e9

/** The agents of a scenario. Each zone has the same number of them. */
export class AgentFleet implements Disposable {
  /** The journal's ids of its objects. */
  readonly changes: readonly string[]
  readonly background: BackgroundLog
  readonly #options: FleetOptions
  readonly #members: readonly Member[]
  readonly #receipts: ReceiptLog
  #startRunNs: number | undefined

  /**
   * Starts the agents and compares their clocks. Everything that this makes is in the journal.
   *
   * @throws InconclusiveError when one doesn't start or can't be reached
   */
  static async install(options: FleetOptions): Promise<AgentFleet> {
    const [receipts, background] = [new ReceiptLog(), new BackgroundLog()]
    const { agents, changes } = await installAgents(options, receipts, background)
    const members = agents.map((agent): Member => ({ agent, isLost: false, loads: [] }))
    return new AgentFleet(options, members, receipts, background, changes)
  }

  private constructor(
    options: FleetOptions,
    members: readonly Member[],
    receipts: ReceiptLog,
    background: BackgroundLog,
    changes: readonly string[],
  ) {
    this.background = background
    this.changes = changes
    this.#receipts = receipts
    this.#options = options
    this.#members = members
  }

  /** The first agent of each zone, which sends its logged load. */
  get agents(): readonly RemoteAgent[] {
    return this.pods.filter(({ part }) => part === 0)
  }

  /** All agents, zone by zone. */
  get pods(): readonly RemoteAgent[] {
    return this.#members.map(({ agent }) => agent)
  }

  get podsPerZone(): number {
    return this.pods.length / this.agents.length
  }

  get isStarted(): boolean {
    return this.#startRunNs !== undefined
  }

  /** The time on the run's clock at which the workload's time is 0; nanoseconds. */
  get startRunNs(): number {
    if (this.#startRunNs === undefined) throw new InconclusiveError('No agent has been started.')
    return this.#startRunNs
  }

  /**
   * Tells each agent the receipts that it lacks. While they run, that happens by itself.
   *
   * @param earlier those of other loads, which they shall look for too
   */
  async passReceipts(earlier: readonly GivenReceipt[] = []): Promise<void> {
    this.#receipts.add(earlier)
    await Promise.all(this.#present.map(({ agent }) => untilReached(() => agent.passReceipts())))
  }

  /** See `RemoteAgent.lendReceipts`. */
  async lendReceipts(receipts: readonly GivenReceipt[]): Promise<void> {
    await Promise.all(
      this.#present.map(({ agent }) => untilReached(() => agent.lendReceipts(receipts))),
    )
  }

  /** Gives each zone's agents their schedules; those of lost agents are dropped. */
  async load(orders: readonly Orders[], database: OperationAccess): Promise<void> {
    await Promise.all(
      this.#present.map(async ({ agent, loads }) => {
        for (const own of this.#ordersFor(agent, orders)) {
          await untilReached(() => agent.load(own, accessInZone(database, agent.zone)))
          loads.push({ agenda: agendaOf(own) })
        }
      }),
    )
  }

  /**
   * Gives running agents a surge, in place of the one before.
   *
   * @throws AgentUnreachable if one of them may not have got it
   */
  async surge(plan: LoadPlan, database: OperationAccess): Promise<void> {
    const told = this.#present.flatMap(({ agent, loads }) =>
      this.#ordersFor(agent, ordersOf(plan)).map(async (own) => {
        const replaced = loads.filter(({ agenda }) => agenda.process === own.process)
        // An agent may get an order without confirming it.
        loads.push({ agenda: agendaOf(own), isSurge: true })
        await agent.load(own, accessInZone(database, agent.zone))
        const untilNs = this.#options.runNowNs() - this.startRunNs + HEAD_START_NS
        for (const load of replaced) load.untilNs ??= untilNs
      }),
    )
    await Promise.allSettled(told)
    await Promise.all(told)
  }

  /**
   * Starts all agents at one moment, and reads their histories from then on.
   *
   * @param atRunNs the start of another fleet, so that both histories count from it
   * @param isAway says whether the other zones must carry a zone's load at the moment
   */
  async start(atRunNs?: number, isAway?: IsAway): Promise<void> {
    this.#options.gate?.enter()
    const startRunNs = this.#startRunNs ?? atRunNs ?? this.#options.runNowNs() + HEAD_START_NS
    const isFirst = this.#startRunNs === undefined
    this.#startRunNs = startRunNs
    const shares = isAway && new LoadShares(this.#members, isAway, this.#options.events)
    await Promise.all(
      this.#present.map(async (member) => {
        // An agent that was given the same empty list again has nothing to start.
        if (!isFirst && member.agent.status?.phase === 'stopped') return
        await untilReached((attempt) =>
          isFirst ? member.agent.start(startRunNs, attempt > 1) : member.agent.goOn(),
        )
        const share = shares && (() => shares.of(member.agent.zone, member.agent.part))
        member.follower = new AgentFollower(member.agent, this.#options.events, share)
      }),
    )
  }

  /** Waits until every agent that can be asked has sent all it was given and knows its end. */
  async allDone(): Promise<void> {
    // The budget begins when all is due, because the last reads of a long load take over a minute.
    const dueNs = this.#present.map(({ loads }) => {
      const { agenda } = loads.at(-1) ?? {}
      return agenda && agenda.endIndex > agenda.firstIndex ? agenda.dueNs(agenda.endIndex - 1) : 0
    })
    const leftNs = this.startRunNs + Math.max(...dueNs) - this.#options.runNowNs()
    // After the scenario's deadline, the wait below throws the reason.
    await delay(Math.max(0, leftNs) / 1e6, undefined, { signal: deadlineSignal() }).catch(
      () => undefined,
    )
    await Promise.all(
      this.#present.map((member) =>
        this.#until(
          member,
          'to have sent everything',
          ({ phase, clients }) =>
            phase === 'stopped' ||
            clients.every(({ nextDueNs, inFlight }) => nextDueNs === undefined && inFlight === 0),
        ),
      ),
    )
  }

  /**
   * Makes all agents stop sending, waits for running operations, reads the rest of their histories
   * and compares the clocks again. An agent that can't be asked within the budget `clientsStop` is
   * lost.
   */
  async stop(): Promise<void> {
    await Promise.all(
      this.#present.map(async (member) => {
        await member.follower?.end()
        const stopped = await this.#until(member, 'to stop', async () => {
          await member.agent.stop()
          return (
            member.agent.status?.phase !== 'stopping' && member.agent.status?.phase !== 'running'
          )
        })
        if (!stopped) return this.#lose(member)
        await untilReached(() => member.agent.readOn())
        await untilReached(() => member.agent.compareClocks())
        const { status } = member.agent
        if (status?.problem !== undefined) {
          throw new InconclusiveError(`Agent ${member.agent.pod}: ${status.problem}`)
        }
        for (const load of member.loads) {
          if (load.untilNs !== undefined) continue
          const client = status?.clients.find(({ process }) => process === load.agenda.process)
          load.untilNs = client?.nextDueNs ?? Number.POSITIVE_INFINITY
        }
      }),
    )
    this.#options.gate?.leave()
    await this.#completeBackground()
  }

  /** Closes the connections; the journal undoes the installation. */
  [Symbol.dispose](): void {
    this.#options.gate?.leave()
    this.background[Symbol.dispose]()
    for (const { agent, follower } of this.#members) {
      void follower?.end().catch(() => undefined)
      agent.transport.close()
    }
  }

  /** The outcomes of all operations, zone by zone, without the background load. */
  histories(): ZoneHistory[] {
    return this.#members.flatMap((member) => (member.agent.part === 0 ? this.#history(member) : []))
  }

  get #present(): Member[] {
    return this.#members.filter(({ isLost }) => !isLost)
  }

  #ordersFor({ zone, part }: RemoteAgent, orders: readonly Orders[]): Orders[] {
    const present = this.#present.flatMap(({ agent }) => (agent.zone === zone ? agent.part : []))
    return orders
      .filter((one) => one.zone === zone)
      .map((one) => ordersOfPart(one, { at: part, of: this.podsPerZone }, present))
  }

  /** Tells the log of the background load what was due until the stop, and forgets its schedules, which may be long. */
  async #completeBackground(): Promise<void> {
    for (const member of this.#members) {
      const { agent, loads } = member
      member.loads = loads.filter(({ agenda }) => !agenda.isBackground)
      for (const { agenda, untilNs = 0, isSurge } of loads) {
        if (!agenda.isBackground || agenda.peers.length === 0) continue
        const takeovers = agent.takeovers.of(agenda.process)
        // Nobody knows just when a surge was replaced, so its missing operations may never have been due.
        this.background.complete(agent.pod, agenda, untilNs, takeovers, !isSurge)
        await nextTurn()
      }
    }
    this.background.end()
  }

  #history({ agent, loads }: Member): ZoneHistory {
    const own = agent.history.records(agent.clocks, this.startRunNs)
    const { records } = own
    // The records of the zone's other agents join the history if their sets are in doubt.
    const others = this.pods.filter(({ zone, part }) => zone === agent.zone && part > 0)
    const clocks = [own, ...others.map((other) => other.history.clockError(other.clocks))]
    // If nobody has stopped a load, the operations that are due later were not sent yet.
    const nowNs = this.#options.runNowNs() - this.startRunNs
    const whole = loads.flatMap(({ agenda, untilNs = nowNs }) =>
      agenda.isBackground
        ? []
        : completeHistory(agenda, records, untilNs, agent.takeovers.of(agenda.process)),
    )
    return {
      zone: agent.zone,
      records: whole.toSorted((a, b) => a.dueNs - b.dueNs),
      uncertaintyNs: Math.max(...clocks.map(({ uncertaintyNs }) => uncertaintyNs)),
      isLost: this.#members.some((one) => one.agent.zone === agent.zone && one.isLost),
      withoutRecord: whole.length - records.length,
      unmeasured: clocks.reduce((sum, { unmeasured }) => sum + unmeasured, 0),
    }
  }

  /** Marks an agent as lost: nobody knows which operations it has sent until now. */
  #lose(member: Member): void {
    member.isLost = true
    const nowNs = this.#options.runNowNs() - this.startRunNs
    for (const load of member.loads) load.untilNs ??= nowNs
    this.#options.events.emit({
      kind: 'agent.lost',
      subject: `zone/${member.agent.zone}`,
      text: `${member.agent.title} could not be asked: what it did after its last report is unknown.`,
      data: { pod: member.agent.pod, lastChunk: member.agent.history.last },
    })
  }

  /** @returns false when the agent could not be asked, or did not get there in time */
  async #until(
    { agent }: Member,
    what: string,
    isSo: (status: NonNullable<RemoteAgent['status']>) => boolean | Promise<boolean>,
  ): Promise<boolean> {
    const { cluster, namespace } = this.#options
    const isThere = await inTime(
      poll(
        { what: `agent ${agent.pod} ${what}`, budget: 'clientsStop', intervalMs: 250 },
        async () => {
          try {
            if (await isSo(await agent.readOn())) return { done: true, value: true }
            return { done: false, seen: agent.status?.clients }
          } catch (error) {
            if (!(error instanceof AgentUnreachable)) throw error
            const pod = await orAbsent(
              cluster.core.readNamespacedPod({ namespace, name: agent.pod }),
            )
            // The history is gone with the pod. A graceful node shutdown ends a pod for good, too.
            const hasEnded = ['Succeeded', 'Failed'].includes(pod?.status?.phase ?? '')
            if (!pod || hasEnded) return { done: true, value: false }
            return { done: false, seen: explainApiError(error) }
          }
        },
      ),
    )
    return isThere ?? false
  }
}
