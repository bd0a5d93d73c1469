import { z } from 'zod'
import { AvailabilityError, DataLossError } from '../../../base/model/errors.ts'
import {
  extrapolatedMs,
  type Transfer,
  transferMs,
  transferRate,
  type TransferStage,
} from '../../../base/model/transfer.ts'
import { formatDuration } from '../../../base/std/text.ts'
import { conclude, Expectations, type Findings } from '../../../runner/scenario/checks.ts'
import { keyspaceOf, LOADING_WAYS, type LoadingWay } from './loading-ways.ts'
import type { Transfers } from './transfers.ts'
import { openSession } from '../sessions.ts'
import { withOptions } from '../../../base/model/call-options.ts'

/** Checks of `migration.transfers(legacy)`. */
export class TransfersExpectations extends Expectations {
  readonly #transfers: Transfers

  constructor(transfers: Transfers) {
    super(transfers.context)
    this.#transfers = transfers
    const reported = z.object({ who: z.string(), megabytesPerSecond: z.number().positive() })
    withOptions(this, { toFavourAdoption: [0, { gigabytes: z.number().positive(), reported }] })
  }

  /** Each replica has the legacy rows in its own storage, write times included. */
  async toHaveLoadedEveryRow(way: LoadingWay): Promise<void> {
    const { context, legacy } = this.#transfers
    const keyspace = keyspaceOf(way)
    const check = `every row on every replica, by ${LOADING_WAYS[way]}`
    await this.check([check, `digest what is in ${keyspace}`], DataLossError, async () => {
      const deployment = await context.deployment()
      await context.seams.beforeReplicaReads(context, deployment)
      const digests = await legacy.digests()
      const wrong: string[] = []
      const replicas: Record<string, unknown>[] = []
      const placements = await deployment.placements()
      if (placements.length !== digests.length) {
        wrong.push(
          `There are ${placements.length} pods, and ${digests.length} machines there were.`,
        )
      }
      for (const [index, { pod, ip = '' }] of placements.entries()) {
        const session = await openSession(context, deployment, pod)
        const is = await legacy.digest(session, ip, keyspace)
        const was = digests[index]
        if (is.rows !== was?.rows || is.sha256 !== was.sha256) {
          wrong.push(
            `By ${LOADING_WAYS[way]} ${pod} has ${is.rows} of ${legacy.rows} rows, of the digest ${is.sha256.slice(0, 12)}; on the legacy machine it was ${was?.sha256.slice(0, 12) ?? 'not read'}.`,
          )
        }
        replicas.push({ pod, ...is })
      }
      const summary = `Each of ${replicas.length} replicas has all ${legacy.rows} rows, of the same digest as on the legacy machines.`
      return { wrong, summary, data: { keyspace, replicas } }
    })
  }

  /**
   * Every way was measured, and for this much data taking over the volumes is faster than loading
   * the rows in any way. The report has the numbers.
   */
  async toFavourAdoption(size: ExtrapolatedSize): Promise<void> {
    const { context, measured } = this.#transfers
    const findings = transferFindings(measured, Object.keys(LOADING_WAYS).length, size)
    conclude(context.control, 'how long each way takes', AvailabilityError, findings)
  }
}

const MB = 1e6

/**
 * The size to which the measured times are extrapolated, and a rate that somebody else reported for
 * that size.
 */
interface ExtrapolatedSize {
  readonly gigabytes: number
  readonly reported: { readonly who: string; readonly megabytesPerSecond: number }
}

/**
 * Checks that volumes of a size are taken over faster than the rows are loaded. The evidence has a
 * table and a chart of all ways.
 *
 * @param measured first the adoption, then the ways to load
 * @param ways the number of ways to load that should have been measured
 */
export function transferFindings(
  measured: readonly Transfer[],
  ways: number,
  { gigabytes, reported }: ExtrapolatedSize,
): Findings {
  const bytes = gigabytes * 1000 * MB
  const [adoption, ...loads] = measured
  const adoptionMs = adoption === undefined ? Number.NaN : extrapolatedMs(adoption, bytes)
  const times = loads.map((one) => extrapolatedMs(one, bytes))
  const rates = loads.flatMap((one) => transferRate(one) ?? [])
  const sooner = loads.filter((one) => extrapolatedMs(one, bytes) <= adoptionMs)
  const reportedMs = (gigabytes / reported.megabytesPerSecond) * 1_000_000
  return {
    wrong: sooner.map(({ name }) => `By ${name} the rows are there no later than by adoption.`),
    unknown: [
      ...(Number.isFinite(adoptionMs) ? [] : ['How long adoption takes was not measured.']),
      ...(rates.length < ways ? [`Only ${rates.length} of ${ways} ways to load have a rate.`] : []),
    ],
    summary: `Loading goes at no less than ${megabytesASecond(Math.min(...rates))} to ${megabytesASecond(Math.max(...rates))}: sstableloader includes its start-up in its time, so small samples understate the rate. At these rates the fastest takes ${formatDuration(Math.min(...times))} for ${gigabytes} GB. Adoption takes ${formatDuration(adoptionMs)} plus the time that EBS needs for a snapshot of each volume of that size. Snapshots can start while the database still serves.`,
    data: { sample: `${mega(adoption?.bytes ?? 0)} MB`, ways: measured.map(tableRow(bytes)) },
    chart: {
      title: `${gigabytes} GB at these rates`,
      bars: [
        ...measured.map((one) => ({
          label: one.name,
          value: extrapolatedMs(one, bytes),
          text: barText(one, bytes),
        })),
        {
          label: reported.who,
          value: reportedMs,
          text: `${reported.megabytesPerSecond} MB/s: ${formatDuration(reportedMs)}`,
          isReference: true,
        },
      ],
    },
  }
}

const mega = (bytes: number): string => (bytes / MB).toFixed(1)

const megabytesASecond = (rate: number): string => `${mega(rate)} MB/s`

function barText(transfer: Transfer, bytes: number): string {
  const rate = transferRate(transfer)
  const long = formatDuration(extrapolatedMs(transfer, bytes))
  return rate === undefined
    ? `${long}, and as long as EBS snapshots take`
    : `${megabytesASecond(rate)}: ${long}`
}

const tableRow =
  (bytes: number) =>
  (transfer: Transfer): Record<string, string> => {
    const { name, stages } = transfer
    const rate = transferRate(transfer)
    return {
      way: name,
      took: formatDuration(transferMs(transfer)),
      'takes once': stagesText(stages, false, ({ ms }) => formatDuration(ms)),
      'takes for each byte': stagesText(stages, true, ({ ms }) =>
        megabytesASecond((transfer.bytes / ms) * 1000),
      ),
      together: rate === undefined ? '' : megabytesASecond(rate),
      [`for ${bytes / MB / 1000} GB`]: formatDuration(extrapolatedMs(transfer, bytes)),
    }
  }

const stagesText = (
  stages: readonly TransferStage[],
  grows: boolean,
  tell: (stage: TransferStage) => string,
): string =>
  stages
    .filter((stage) => stage.grows === grows)
    .map((stage) => `${stage.what} ${tell(stage)}`)
    .join(', ')
