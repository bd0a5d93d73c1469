import { TIERS } from '../../base/model/choices.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { EXISTING_SETUP } from '../../base/model/existing-database.ts'
import { asksAboutZoneLoss, type ScenarioInfo, type Tier } from '../../base/model/scenario.ts'
import { chooseFrom } from '../../base/std/nearest.ts'
import { matchesOf } from './filters.ts'
import { setupOfId } from '../../base/model/run-time.ts'

export interface Selection {
  /** See `matchesOf`; none: everything. */
  readonly filters: readonly string[]
  readonly tier: Tier
  /** A scenario needs at least one of these; none: any. */
  readonly tags: readonly string[]
}

export function isInTier({ options }: ScenarioInfo, tier: Tier): boolean {
  return TIERS.indexOf(options.tier ?? 'nightly') <= TIERS.indexOf(tier)
}

/**
 * Chooses scenarios, in their own order.
 *
 * @param meantBy the scenarios of one filter, or of the empty one if there are no filters
 * @throws PreflightError if a tag matches nothing, or if nothing is left of a filter
 */
export function selectScenarios(
  all: readonly ScenarioInfo[],
  { filters, tier, tags }: Selection,
  meantBy = (filter: string): ScenarioInfo[] => matchesOf(all, filter),
): ScenarioInfo[] {
  const knownTags = [...new Set(all.flatMap(({ options }) => options.tags))].toSorted()
  for (const tag of tags) {
    if (!knownTags.includes(tag)) {
      throw new PreflightError(`No scenario has the tag ${tag}.`, {
        hint: chooseFrom(tag, knownTags),
      })
    }
  }
  const chosen = (filters.length > 0 ? filters : ['']).flatMap((filter) => {
    const meant = meantBy(filter)
    const tagged = meant.filter(
      ({ options }) => tags.length === 0 || tags.some((tag) => options.tags.includes(tag)),
    )
    const left = tagged.filter((info) => isInTier(info, tier))
    if (left.length > 0) return left
    const what = [
      ...(filter === '' ? [] : [`filter ${filter}`]),
      `tier ${tier}`,
      ...(tags.length > 0 ? [`tags ${tags.join(', ')}`] : []),
    ]
    const lowest = TIERS.find((one) => tagged.some((info) => isInTier(info, one)))
    throw new PreflightError(`No scenario is left for ${what.join(', ')}.`, {
      hint:
        lowest === undefined
          ? 'npx zonefall list shows each with its tier and tags.'
          : `Its scenarios begin with the tier ${lowest}. Use --tier ${lowest}.`,
    })
  })
  return all.filter((info) => chosen.includes(info))
}

/**
 * Chooses the scenarios that test whether databases survive the loss of a zone.
 *
 * @param setups the setups that the user's manifests replace
 * @throws PreflightError for a setup without such a scenario
 */
export function selectZoneLoss(
  all: readonly ScenarioInfo[],
  setups: readonly string[],
): ScenarioInfo[] {
  const telling = all.filter(asksAboutZoneLoss)
  return setups.flatMap((setup) => {
    const found = telling.filter(({ id }) => id.startsWith(`${setup}/`))
    if (found.length > 0) return found
    const others = [
      ...new Set(
        telling
          .filter(({ id }) => !id.startsWith(`${EXISTING_SETUP}/`))
          .map(({ id }) => `${setupOfId(id)}=PATH`),
      ),
    ]
    throw new PreflightError(`No scenario tests whether ${setup} survives the loss of a zone.`, {
      hint: `Use --manifests ${others.join(' or ')}, or write scenarios/${setup}/each-zone.scenario.ts, which calls eachZone() of zonefall.`,
    })
  })
}
