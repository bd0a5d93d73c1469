import { expect, test } from 'vitest'
import { VERDICT_CASES } from './answers.ts'
import { labWithOneDnsPod } from './one-dns-pod.ts'
import { LAB_ENV, runManifests } from './run-manifests.ts'
import { MAY_BE_BUILT, substitutesAmong } from './substitutes.ts'

/** `npm run real-images` sets these. */
const areAllQuick = process.env['VERDICTS_QUICK'] !== undefined
const wantsRealImages = process.env['VERDICTS_REAL_IMAGES'] !== undefined

// These runs have the timers of EKS. `npm run long` leaves out the cases with `coveredBy`.
test.for(VERDICT_CASES)(
  '%s',
  { timeout: 40 * 60_000 },
  async ([folder, { survives, cause, manifests, needsRun, hasOneDnsPod, hasLongOutage }]) => {
    const isQuick = areAllQuick || (survives === true && !hasLongOutage)
    await using _lab = hasOneDnsPod ? await labWithOneDnsPod(LAB_ENV) : undefined
    const { zoneLoss, trials, exitCode, usedImages } = await runManifests(
      folder,
      manifests,
      ...(isQuick ? ['--quick'] : []),
    )
    // With --quick, the zone of the partition gets no outage.
    const outages = trials
      .filter(({ fault }) => isQuick || fault === 'zone-outage')
      .map(({ zone }) => zone)

    expect(wantsRealImages ? substitutesAmong({ usedImages }, MAY_BE_BUILT) : []).toEqual([])
    expect({ zoneLoss, exitCode }).toMatchObject({
      zoneLoss: [{ survives }],
      exitCode: survives === null ? 2 : Number(!survives),
    })
    expect(trials.at(-1)?.causes[0]?.id).toBe(cause)
    // A pass has tried every zone, and the first trial finds a failure that a survey can foresee.
    expect(!survives || new Set(outages).size === 3).toBe(true)
    expect(survives || needsRun || trials.length === 1).toBe(true)
  },
)
