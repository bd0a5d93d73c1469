import { idsFormerlyWith } from '../../base/model/aliases.ts'
import { TIERS } from '../../base/model/choices.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { EXISTING_SETUP } from '../../base/model/existing-database.ts'
import type { ScenarioInfo, Tier } from '../../base/model/scenario.ts'
import { guessFilter } from './guess-filter.ts'
import { setupOfId } from '../../base/model/run-time.ts'

export interface Selection {
  /** Each is an id, or a part of ids or of files' paths; none: everything. */
  readonly filters: readonly string[]
  readonly tier: Tier
  /** A scenario needs at least one of these; none: any. */
  readonly tags: readonly string[]
}

/**
 * Chooses scenarios, in their own order.
 *
 * @throws PreflightError if a filter or tag matches nothing, or if nothing is left
 */
export function selectScenarios(
  all: readonly ScenarioInfo[],
  { filters, tier, tags }: Selection,
): ScenarioInfo[] {
  const known = all.map(({ id }) => id)
  const matchesToday = ({ id, file }: ScenarioInfo, filter: string): boolean => {
    // A complete id selects only that scenario. Otherwise `failover/cordon` would also select
    // `failover/cordon-1`.
    if (known.includes(filter)) return id === filter
    // `./db` is a path, and must not match `standbys`.
    const text = filter.replace(/^\.\//, '/')
    return `/${id}`.includes(text) || `/${file}`.includes(text)
  }
  const former = filters.filter((filter) => !all.some((info) => matchesToday(info, filter)))
  const matches = (info: ScenarioInfo, filter: string): boolean =>
    former.includes(filter) ? idsFormerlyWith(filter).includes(info.id) : matchesToday(info, filter)
  for (const filter of filters) {
    if (!all.some((info) => matches(info, filter))) {
      throw new PreflightError(`No scenario matches ${filter}.`, { hint: guessFilter(filter, all) })
    }
  }
  const knownTags = [...new Set(all.flatMap(({ options }) => options.tags))].toSorted()
  for (const tag of tags) {
    if (!knownTags.includes(tag)) {
      throw new PreflightError(`No scenario has the tag ${tag}.`, {
        hint: `Choose from: ${knownTags.join(', ') || 'none'}.`,
      })
    }
  }
  const selected = all
    .filter((info) => filters.length === 0 || filters.some((filter) => matches(info, filter)))
    .filter(({ options }) => TIERS.indexOf(options.tier ?? 'nightly') <= TIERS.indexOf(tier))
    .filter(({ options }) => tags.length === 0 || tags.some((tag) => options.tags.includes(tag)))
  if (selected.length === 0) {
    const what = [
      ...(filters.length > 0 ? [`filter ${filters.join(' ')}`] : []),
      `tier ${tier}`,
      ...(tags.length > 0 ? [`tags ${tags.join(', ')}`] : []),
    ]
    throw new PreflightError(`No scenario is left for ${what.join(', ')}.`, {
      hint: 'npx zonefall list shows each with its tier and tags.',
    })
  }
  return selected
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
  const telling = all.filter(({ options }) => options.eachZone ?? options.zoneLoss)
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
