import { expect, test } from 'vitest'
import type { Decider } from '../../base/model/topology.ts'
import { allSystems } from '../topology/catalog.ts'
import { bySeverity } from '../../base/model/risk.ts'
import { allRules } from './rules.ts'

const DECIDES: Readonly<Record<Decider, string>> = {
  majority: 'a majority of its voters',
  kubernetes: 'one server; Kubernetes decides who leads',
  copies: 'two of the three replicas of each key',
  fixed: 'its primary',
  unknown: "can't tell",
}

test('docs/reference/rules.md has every rule and every system', async () => {
  const rules = allRules()
    .toSorted(bySeverity)
    .map(
      ({ id, severity, summary, isDoubt, isRunOnly, isSurveyOnly }) =>
        `| \`${id}\` | ${severity} | ${isRunOnly ? '`survey` never raises it. ' : ''}${summary}${isDoubt ? ' The result is at best "can\'t tell".' : ''}${isSurveyOnly ? ' A run ignores what the objects say about it.' : ''} |`,
    )
  const systems = allSystems().flatMap((system) =>
    (system.modes ?? []).map(
      ({ title = system.title, decides, assumes = '' }) =>
        `| ${title} | ${DECIDES[decides]} | ${assumes} |`,
    ),
  )
  await expect(`# Rules

[\`survey\`](../guides/survey.md), \`plan\` and \`run\` share these rules, except where a row says otherwise. Each prints its fix with the names of your objects.
\`npx vitest run lib/discovery/rules -u\` generates this page.

| id | highest severity | when |
|---|---|---|
${rules.join('\n')}

## Systems

A survey recognizes a system by its image's name, or by an operator's labels. The settings show its kind of replication. Any other system, or any other kind of replication, is "can't tell", unless
a rule that holds for all finds a risk. A match in a script is only a guess: it can raise a risk, but never gives "no risk found".

| system | needs for writes | "no risk found" assumes |
|---|---|---|
${systems.join('\n')}
`).toMatchFileSnapshot('../../../docs/reference/rules.md')
})
