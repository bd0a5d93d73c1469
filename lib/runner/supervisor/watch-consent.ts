import { setTimeout as delay } from 'node:timers/promises'
import { CONSENT } from '../../base/model/safety-rules.ts'
import { NOTICE } from '../../base/model/timeline.ts'
import { Aws } from '../../cluster/aws/aws.ts'
import { explainApiError, orAbsent } from '../../cluster/kube/client/cluster.ts'
import { liveZones } from '../../cluster/targets/live-zones.ts'
import { readExisting } from '../preflight/judges/existing.ts'
import { neighboursOf } from '../preflight/judges/neighbours.ts'
import { whyWithdrawn } from '../preflight/withdrawal.ts'
import { unlessHomeIsGone } from '../run/home-namespace.ts'
import type { Run } from '../run/run.ts'
import type { OpenedRun } from './check-and-open.ts'
import type { SuperviseOptions } from './supervise-options.ts'

/** The roles of earlier releases may get the consent, but not watch it. */
const READ_EVERY_MS = 3000

/**
 * Reads the consent until it is disposed of, and stops the run once the consent is withdrawn. An
 * error is no withdrawal. It reads once more at the end, so that a short run can't miss one.
 */
export function watchConsent(
  { run, started: { consent, consentUid, clusterUid } }: OpenedRun,
  { interrupts, reporter }: Pick<SuperviseOptions, 'interrupts' | 'reporter'>,
): AsyncDisposable {
  if (!consent) return new AsyncDisposableStack()
  const { cluster } = run
  let before = consent
  let isBlind = false
  const tell = (text: string): void => {
    reporter.message(text)
    run.timeline.emit({ kind: NOTICE, text })
  }
  const look = async (): Promise<void> => {
    try {
      const reading = orAbsent(cluster.core.readNamespacedConfigMap(CONSENT))
      const now = await unlessHomeIsGone(cluster, reading)
      const why = await whyWithdrawn(run, { clusterUid, consentUid, before, now }, () =>
        readNeighbours(run),
      )
      before = now?.data ?? {}
      isBlind = false
      if (why === undefined || interrupts.first.aborted) return
      tell(`Stopping the scenarios and undoing their changes, because ${why}`)
      interrupts.stop(`The run was stopped, because ${why}`)
    } catch (error) {
      if (isBlind || interrupts.first.aborted) return
      tell(`The consent can't be read, and the run goes on: ${explainApiError(error)}`)
      isBlind = true
    }
  }
  const over = new AbortController()
  const signal = AbortSignal.any([over.signal, interrupts.first])
  const watch = async (): Promise<void> => {
    while (!signal.aborted) {
      await look()
      await delay(READ_EVERY_MS, undefined, { signal }).catch(() => undefined)
    }
    if (!interrupts.first.aborted) await look()
  }
  const watching = watch()
  return {
    [Symbol.asyncDispose]: async () => {
      over.abort()
      // After an interrupt, a slow answer must not hold up the undo.
      if (!interrupts.first.aborted) await watching
    },
  }
}

/** The namespaces of other people's pods on the nodes in scope. */
async function readNeighbours(run: Run): Promise<string[]> {
  const { cluster, target, options, startedAtEpochMs } = run
  const aws = target.aws && new Aws(target.aws)
  try {
    // The stop must not depend on AWS.
    const zones = await liveZones(cluster, target, aws).catch(() => target.zones)
    const { items: pods } = await cluster.core.listPodForAllNamespaces()
    const existing = await readExisting(cluster, Object.values(options.existing ?? {}))
    return neighboursOf({ pods, target, existing, startedAtEpochMs }, zones, []).flatMap(
      ({ metadata }) => metadata?.namespace ?? [],
    )
  } finally {
    await aws?.close()
  }
}
