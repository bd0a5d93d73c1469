import { z } from 'zod'
import { serverFacts } from './driver/replication.ts'
import { execInPod } from '../../cluster/kube/streams/exec.ts'
import { isPodReady } from '../../cluster/kube/pod-state.ts'
import { hostOf } from '../../cluster/manifests/workload/workload.ts'
import { AvailabilityError, InconclusiveError } from '../../base/model/errors.ts'
import { inTime, poll, type ProbeResult, until } from '../../base/std/poll.ts'
import { type Checked, conclude, withChecks } from '../../runner/scenario/checks.ts'
import { DatabaseFixture } from '../../runner/scenario/database-fixture.ts'
import { Messages } from './messages.ts'
import { Clients } from '../../runner/scenario/clients/clients.ts'
import type { LoadParams } from '../../runner/scenario/clients/clients-load.ts'
import { type MySqlClientsOptions, prepareClients } from './clients.ts'
import { findPrimary, mysql } from './database.ts'
import { type ClientAnswer, MySqlClient } from './client.ts'
import { holdBack, mendReplica, promoteReplica } from './fail-over.ts'
import { loseVolume, type VolumeLoss } from '../../runner/scenario/volumes/lose-volume.ts'
import { Protection, waitForReplica } from './protection.ts'
import { readProtection } from './read-protection.ts'
import { PrimaryService } from './primary-service.ts'
import type { PodHandle } from '../../runner/scenario/pods/pod-handle.ts'
import { connectionWith } from './connections.ts'
import { MySqlExpectations } from './expectations.ts'
import { MessagesExpectations } from './messages-expectations.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import { withOptions } from '../../base/model/call-options.ts'
import { LOAD_OPTIONS } from '../../runner/scenario/clients/clients-options.ts'
import { notePrimary } from '../../runner/scenario/note-roles.ts'

/** A wait that is longer than any fault takes to hit a waiting commit. */
const WAITS_FOR_MS = 3_600_000

/**
 * The program that the readiness probe calls, and the name that the tutorial gives it to break the
 * probe.
 */
const PROBED = '/usr/bin/mysql'
const ASIDE = '/usr/bin/mysql.off'

/**
 * Replaces the program by one that fails. The tutorial only removes it, which was a failure for
 * Docker. With containerd the probe then can't start, and the kubelet ignores a result that it
 * doesn't know: the pod stays Ready (github.com/kubernetes/kubernetes/issues/74732; seen with
 * containerd 1.7).
 */
const BREAK = `mv ${PROBED} ${ASIDE} && ln -s "$(command -v false)" ${PROBED}`
const MEND = `test ! -e ${ASIDE} || mv ${ASIDE} ${PROBED}`

/** The tutorial's statements. They begin with an empty database each time that they run. */
const HELLO = 'hello, from mysql-client'
const SCHEMA =
  'DROP DATABASE IF EXISTS test; CREATE DATABASE test; ' +
  'CREATE TABLE test.messages (message VARCHAR(250));'

/** The MySQL of the manifests, for use in scenarios. It is deployed when first asked for. */
export class MySqlFixture extends DatabaseFixture {
  protected readonly database = mysql
  #client: Promise<MySqlClient> | undefined
  #clientOutOf: string | undefined
  #primaryService: PrimaryService | undefined
  /** The host for writes, once it is no longer the first pod's own name. */
  #writesTo: string | undefined

  constructor(context: ScenarioContext) {
    super(context)
    const host = z.string().min(1).optional()
    withOptions(this, {
      clientsInEveryZone: [0, { ...LOAD_OPTIONS, writesTo: host, readsFrom: host }],
      loseVolume: [1, {}],
      holdBack: [1, {}],
      breakReadiness: [1, {}],
    })
  }

  /** The tutorial's client, started when first asked for. */
  client(): Promise<MySqlClient> {
    this.#client ??= (async () =>
      MySqlClient.start(this.context, await this.context.deployment(), this.#clientOutOf))()
    return this.#client
  }

  /**
   * Keeps the tutorial's client out of a zone that will be lost. Call it before the client is first
   * used.
   */
  keepClientOutOf(zone: string): void {
    this.#clientOutOf = zone
  }

  /** The server that takes writes now. */
  async primary(): Promise<PodHandle> {
    const { pod } = await findPrimary(this.context, await this.context.deployment())
    const found = (await this.pods()).find(({ name }) => name === pod)
    if (found) return notePrimary(this.context, found)
    throw new InconclusiveError(`There is no pod ${pod}.`)
  }

  /**
   * Waits until a group has elected another primary. Returns at once if the servers are no group, and
   * after a minute if none was elected; the clients show that, too.
   */
  async untilFailedOver(lost: PodHandle): Promise<void> {
    const { context, deployment, name } = lost
    const look = async (): Promise<ProbeResult<boolean>> => {
      try {
        const { pod, isElected } = await findPrimary(context, deployment)
        const isOver = !isElected || pod !== name
        return isOver ? { done: true, value: isElected } : { done: false, seen: pod }
      } catch (error) {
        if (!(error instanceof InconclusiveError)) throw error
        return { done: false, seen: error.message }
      }
    }
    const first = await look()
    if (first.done && !first.value) return
    await context.run.timeline.span(
      'step',
      { subject: `pod/${name}`, text: 'wait for a new primary' },
      () => inTime(poll({ what: `another primary than ${name}`, budget: 'clientsServed' }, look)),
    )
  }

  /**
   * Prepares clients of the database in every zone. Each zone has an agent with its own
   * connections. It sends each operation when it is due, whatever happens, and writes down the
   * outcome. Writes and half of the reads go to the primary, the other reads to any server.
   */
  async clientsInEveryZone(options: LoadParams & MySqlClientsOptions = {}): Promise<Clients> {
    return Clients.prepare(this.context, options, (banks) =>
      prepareClients(this.context, options, banks),
    )
  }

  /** The host for writes. As in the tutorial, it is the primary's name, unless that was changed. */
  async primaryHost(): Promise<string> {
    const deployment = await this.context.deployment()
    return (
      this.#writesTo ??
      hostOf(deployment.workload, (await findPrimary(this.context, deployment)).pod)
    )
  }

  /**
   * Makes a Service that leads to the primary, and after a promotion to the promoted replica. All
   * writes go there from now on.
   *
   * @returns its name, for `clientsInEveryZone({ writesTo })`
   */
  async primaryService(): Promise<string> {
    const deployment = await this.context.deployment()
    this.#primaryService = new PrimaryService(this.context, deployment)
    await this.#primaryService.pointTo((await findPrimary(this.context, deployment)).pod)
    this.#writesTo = this.#primaryService.name
    return this.#writesTo
  }

  /** Makes a replica stop receiving; see `holdBack`. */
  async holdBack(replica: PodHandle): Promise<void> {
    await holdBack(this.context, replica)
  }

  /** Destroys the pod's volume, and its server with it; see `loseVolume`. */
  async loseVolume(pod: PodHandle): Promise<VolumeLoss> {
    return loseVolume(this.context, pod)
  }

  /** Watches how the commits of a primary wait for its replica; see `Protection`. */
  async watchProtection(primary: PodHandle): Promise<Protection> {
    return Protection.watch(this.context, primary)
  }

  /**
   * Sends a row to the primary while the replica acknowledges nothing. The write is still waiting
   * when this returns. `answer` gives its outcome.
   */
  async beginToWrite(
    message: string,
    primary: PodHandle,
  ): Promise<{ readonly answer: Promise<ClientAnswer> }> {
    await waitForReplica(this.context, primary, WAITS_FOR_MS)
    const answer = this.tryToWrite(message)
    answer.catch(() => undefined)
    const connection = await connectionWith(this.context, primary.deployment, primary.name)
    await until({ what: 'a commit to wait for a replica', budget: 'stateVisible' }, async () => {
      const { waiting } = await readProtection(connection)
      return waiting > 0 || 'none waits'
    })
    return { answer }
  }

  /** Clones a replica anew if it doesn't follow any more after a power cut; see `mendReplica`. */
  async mendReplica(replica: PodHandle): Promise<void> {
    await mendReplica(this.context, replica)
  }

  /** Makes a replica the primary. Writes go to it from now on; see `promoteReplica`. */
  async promote(replica: PodHandle): Promise<void> {
    await promoteReplica(this.context, replica)
    if (this.#primaryService) await this.#primaryService.pointTo(replica.name)
    else this.#writesTo = hostOf(replica.deployment.workload, replica.name)
    await this.#untilLedTo(replica)
  }

  /**
   * Waits until the Service leads to this server. Every node learns of a Service's pods by itself,
   * a moment later than the API server.
   */
  async #untilLedTo({ name, deployment }: PodHandle): Promise<void> {
    const { serverId } = await serverFacts(await connectionWith(this.context, deployment, name))
    const [host, client] = [await this.primaryHost(), await this.client()]
    await until({ what: `${host} to lead to ${name}`, budget: 'stateVisible' }, async () => {
      const answer = await client.run(host, 'SELECT @@server_id')
      if (!answer.ok) return answer.said
      return answer.lines.join() === String(serverId) || answer.lines
    })
  }

  /**
   * Makes the tutorial's table and writes its row from the tutorial's client. The row is then
   * acknowledged.
   */
  async sayHello(): Promise<Checked<Messages<MySqlFixture>, MessagesExpectations>> {
    const answer = await this.#write(`${SCHEMA} ${insert(HELLO)}`, `write “${HELLO}”`)
    acknowledged(this, answer)
    return withChecks(new Messages(this, [HELLO]), MessagesExpectations)
  }

  /** Writes more rows, each by its own statement. All are then acknowledged. */
  async write(
    messages: readonly string[],
  ): Promise<Checked<Messages<MySqlFixture>, MessagesExpectations>> {
    const statements = messages.map((message) => insert(message)).join(' ')
    acknowledged(this, await this.#write(statements, `write ${messages.length} rows`))
    return withChecks(new Messages(this, messages), MessagesExpectations)
  }

  /** Tries to write one row to the primary, and returns the outcome. */
  async tryToWrite(message: string): Promise<ClientAnswer> {
    return this.#write(insert(message), `try to write “${message}”`)
  }

  /**
   * Removes the program that the pod's readiness probe calls. The server keeps running but counts
   * as unready. `mendReadiness` undoes it, or else the scenario's end.
   */
  async breakReadiness(pod: PodHandle): Promise<void> {
    const { context } = this
    context.atEnd(() => this.#inside(pod, MEND))
    await context.run.timeline.span(
      'step',
      { subject: `pod/${pod.name}`, text: 'break its readiness' },
      async () => {
        await this.#inside(pod, BREAK)
        await this.#untilReadyIs(pod, false)
      },
    )
  }

  /** Undoes `breakReadiness`, and waits until the pod is Ready again. */
  async mendReadiness(pod: PodHandle): Promise<void> {
    await this.context.run.timeline.span(
      'step',
      { subject: `pod/${pod.name}`, text: 'mend its readiness' },
      async () => {
        await this.#inside(pod, MEND)
        await this.#untilReadyIs(pod, true)
      },
    )
  }

  async #write(statements: string, text: string): Promise<ClientAnswer> {
    const host = await this.primaryHost()
    const client = await this.client()
    return this.context.run.timeline.span('step', { text: `${text} to ${host}` }, () =>
      client.run(host, statements),
    )
  }

  async #inside({ name, deployment }: PodHandle, script: string): Promise<void> {
    const { namespace, container } = deployment.workload
    const { exitCode, stderr } = await execInPod(this.context.run.cluster, {
      namespace,
      container,
      pod: name,
      command: ['sh', '-c', script],
    })
    if (exitCode === 0) return
    throw new InconclusiveError(`In pod ${name} "${script}" failed: ${stderr.trim()}`)
  }

  async #untilReadyIs({ name, deployment }: PodHandle, isReady: boolean): Promise<void> {
    const { namespace } = deployment.workload
    const what = `pod ${name} to be ${isReady ? 'Ready' : 'unready'}`
    await until({ what, budget: 'podReady' }, async () => {
      const pod = await this.context.run.cluster.core.readNamespacedPod({ namespace, name })
      return isPodReady(pod) === isReady || (isReady ? 'it is not Ready' : 'it is Ready')
    })
  }

  /** The checks that `expect()` offers. */
  get checks(): MySqlExpectations {
    return new MySqlExpectations(this)
  }
}

/** Fails the check if the server refused a statement that it should take. */
function acknowledged({ context }: MySqlFixture, answer: ClientAnswer): void {
  if (answer.ok) return
  const { failure, said } = answer
  const isRefused = failure === 'read-only' || failure === 'unreachable'
  conclude(context.control, 'is acknowledged', AvailabilityError, {
    wrong: isRefused ? [`The write was refused: ${said}`] : [],
    unknown: isRefused ? [] : [`The write was not acknowledged: ${said}`],
    summary: '',
    data: { failure },
  })
}

function insert(message: string): string {
  return `INSERT INTO test.messages VALUES ('${message.replaceAll("'", "''")}');`
}
