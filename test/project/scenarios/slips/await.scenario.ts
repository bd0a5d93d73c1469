import { setTimeout } from 'node:timers/promises'
import { scenario, type ScenarioFixtures } from '../../../../fixtures/index.ts'
import { PlacementError } from '../../../../lib/base/model/errors.ts'
import { Expectations } from '../../../../lib/runner/scenario/checks.ts'
import type { ScenarioContext } from '../../../../lib/runner/scenario/context.ts'

/** Scenarios that lack an `await`, and one that looks at what they left. None has tags. */

/** A check that needs no database, so that it runs without kubelets. */
class NodeExpectations extends Expectations {
  readonly #context: ScenarioContext

  constructor(context: ScenarioContext) {
    super(context)
    this.#context = context
  }

  toHaveCordoned(count: number): Promise<void> {
    return this.check('cordoned nodes', PlacementError, async () => {
      const { items } = await this.#context.run.cluster.core.listNode()
      const summary = `${items.filter(({ spec }) => spec?.unschedulable).length} nodes are cordoned.`
      return {
        wrong: summary.startsWith(`${count} `) ? [] : [summary],
        summary,
        examined: items.length,
      }
    })
  }
}

/** `migration` is the fixture that gives a context and deploys nothing. */
function nodesOf({ migration, expect }: ScenarioFixtures): NodeExpectations {
  // The tests' cluster has no consent, from which a run would get the nodes for its faults.
  Object.assign(migration.context.run.target, { scope: { nodeGroups: ['*'], maxBlastRadius: 1 } })
  return expect({ checks: new NodeExpectations(migration.context) })
}

const faults = ['cordon-zone'] as const

scenario('check', { title: 'five nodes are cordoned' }, async (fixtures) => {
  await nodesOf(fixtures).toHaveCordoned(0)
  void nodesOf(fixtures).toHaveCordoned(5)
})

scenario('fault', { title: 'a zone is cordoned', faults }, async (fixtures) => {
  await nodesOf(fixtures).toHaveCordoned(0)
  void fixtures.faults.cordonZone(fixtures.zones[0]?.name ?? '')
})

scenario('late', { title: 'a zone is cordoned later' }, async (fixtures) => {
  await nodesOf(fixtures).toHaveCordoned(0)
  void setTimeout(500).then(() => fixtures.faults.cordonZone(fixtures.zones[0]?.name ?? ''))
})

scenario('next', { title: 'the others have left no cordon' }, async (fixtures) => {
  await setTimeout(1500)
  await nodesOf(fixtures).toHaveCordoned(0)
})
