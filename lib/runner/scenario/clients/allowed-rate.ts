import { APPLICATION_RATE_PER_ZONE } from '../../../base/model/rate.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import type { SendingGate } from '../../../traffic/agent/remote/install-agents.ts'
import { readAllowedRate } from '../../preflight/allowed-rate.ts'
import { rateRefusal } from '../../preflight/judges/existing.ts'
import type { ScenarioContext } from '../context.ts'
import { existingOf } from '../deployment/read-setup.ts'

/** What one set of clients sends from all its zones together. */
export interface Sender {
  readonly perSecond: number
  readonly callsApplication: boolean
}

export interface ConsentGate extends SendingGate {
  /** The rate to which these clients may rise, beside those that are sending now. */
  mostPerSecond(): number
}

/** The clients that are sending now, by their file. The files of a running database run one at a time. */
const sendersOfFile = new WeakMap<object, Set<Sender>>()

/**
 * Keeps all clients of a running database together within the rate that the consent allows.
 * Undefined if no consent limits these clients.
 *
 * @throws PreflightError if they would exceed it even alone; the gate throws it if they would with others
 */
export async function gateOfConsent(
  { run, state }: ScenarioContext,
  sender: Sender,
): Promise<ConsentGate | undefined> {
  const database = existingOf(run, state.file)
  if (!database || run.target.kind === 'lab') return undefined
  const zones = run.target.zones.length
  const allowed = await readAllowedRate(run.cluster, database.name, zones)
  const refuseExcess = (senders: readonly Sender[]): void => {
    const rate = countedRateOf(senders, zones)
    if (rate <= allowed) return
    const { text, todo } = rateRefusal(database.name, rate)
    const sum = senders.length > 1 ? ` That is the sum of ${senders.length} sets of clients.` : ''
    throw new PreflightError(`${text}${sum}`, { hint: todo })
  }
  refuseExcess([sender])
  const sending = sendersOfFile.get(state) ?? new Set()
  sendersOfFile.set(state, sending)
  return {
    enter: () => {
      refuseExcess([...new Set([...sending, sender])])
      sending.add(sender)
    },
    leave: () => void sending.delete(sender),
    mostPerSecond: () =>
      allowed -
      countedRateOf(
        [...sending].filter((one) => one !== sender),
        zones,
      ),
  }
}

/** The consent's entry under `applications` covers an application's default rate. The rest counts. */
function countedRateOf(senders: readonly Sender[], zones: number): number {
  const sumOf = (some: readonly Sender[]): number =>
    some.reduce((sum, { perSecond }) => sum + perSecond, 0)
  const direct = sumOf(senders.filter(({ callsApplication }) => !callsApplication))
  const indirect = sumOf(senders.filter(({ callsApplication }) => callsApplication))
  // A stated rate was divided among the zones, so its sum may be off in the last digit.
  return Math.ceil(direct + Math.max(0, indirect - zones * APPLICATION_RATE_PER_ZONE) - 1e-6)
}
