import { expect, test } from 'vitest'
import type { Severity } from '../../base/model/risk.ts'
import { allSystems } from '../topology/catalog.ts'
import type { Rule } from '../topology/rule.ts'
import { allRules } from './rules.ts'

/** A finding explains its own case, so the page needs only the first sentence of a summary. */
function describedRules(wanted: Severity): string {
  return allRules()
    .filter(({ severity, isRunOnly }) => severity === wanted && !isRunOnly)
    .toSorted((one, other) => one.id.localeCompare(other.id, 'en'))
    .map(({ id, summary }) => `- \`${id}\`: ${summary.split(/(?<=\.) /)[0]}`)
    .join('\n')
}

function idsOf(rules: readonly Rule[]): string {
  return rules
    .map(({ id }) => `\`${id}\``)
    .toSorted()
    .join(', ')
}

test('docs/reference/rules.md has every rule and every system', async () => {
  const low = allRules().filter(({ severity, isRunOnly }) => severity === 'low' && !isRunOnly)
  const modes = allSystems().flatMap((system) =>
    (system.modes ?? []).map(({ title = system.title, decides }) => ({ title, decides })),
  )
  const known = modes.flatMap(({ title, decides }) => (decides === 'unknown' ? [] : title))
  await expect(`# Rules

<!-- Generated: npx vitest run lib/discovery/rules -u -->

[\`survey\`](../guides/survey.md), \`plan\` and \`run\` look for these risks, and print each with its reason and its fix. A finding can be less severe than its rule.

## High severity

${describedRules('high')}

## Medium severity

${describedRules('medium')}

## Low severity

Some of these risks mean that a fact is missing, so the result is at best "can't tell":

${idsOf(low)}.

## Risks that only a run finds

A trial reports these with what it has seen:

${idsOf(allRules().filter(({ isRunOnly }) => isRunOnly))}.

## Systems

A survey recognizes a system by its image's name, or by an operator's labels. It knows how these systems replicate, and its result says what it assumes of them:

${known.join(', ')}.

For any other system, the result is "can't tell", unless a general rule finds a risk.
`).toMatchFileSnapshot('../../../docs/reference/rules.md')
})
