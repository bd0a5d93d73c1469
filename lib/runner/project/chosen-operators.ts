import type { ForeignOperator } from '../../discovery/recognition/operators.ts'
import type { Operator } from '../../base/model/database-facts.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { setupInventory, setupsOf } from './setup-manifests.ts'

/** The first object in the scenarios' manifests whose pods zonefall can't foresee. */
export async function chosenOperator(
  scenarios: readonly Pick<ScenarioInfo, 'id'>[],
  manifests: Readonly<Record<string, string>>,
): Promise<ForeignOperator | undefined> {
  for (const setup of setupsOf(scenarios).filter((name) => name in manifests)) {
    const { operator } = await setupInventory(setup, manifests)
    if (operator) return operator
  }
  return undefined
}

/** Only in a namespace of its own can a run tell what an operator has made, and remove all of it. */
export function needsOwnNamespace({ one: { object } }: ForeignOperator): PreflightError {
  return new PreflightError(
    `${object.kind} ${object.metadata.name} needs a namespace that the run makes, so that all that its operator creates can be removed.`,
    {
      hint: 'Omit --namespace and the setting namespace. Or apply it yourself, and use --existing.',
    },
  )
}

/** @throws PreflightError for a scenario that needs to know the pods from the manifests */
export function refuseOtherScenarios(
  { one: { object } }: ForeignOperator,
  setup: string,
  selected: readonly ScenarioInfo[],
): void {
  const other = selected.find(({ id, options }) => id.startsWith(`${setup}/`) && !options.eachZone)
  if (!other) return
  throw new PreflightError(
    `${other.id} can't run on ${object.kind} ${object.metadata.name}: an operator makes its pods.`,
    { hint: `It can run only the test of each zone: npx zonefall run ${setup}/each-zone` },
  )
}

/** @throws PreflightError for a scenario that needs the operator's object, which the setup's manifests lack */
export function refuseOperatorScenarios(
  { title, kind, capability }: Operator,
  setup: string,
  selected: readonly ScenarioInfo[],
): void {
  const other = selected.find(
    ({ id, options }) =>
      id.startsWith(`${setup}/`) && options.needs?.capabilities?.includes(capability),
  )
  if (!other) return
  throw new PreflightError(
    `${other.id} needs a ${kind} of ${title}, and the manifests have none.`,
    {
      hint: 'Give only --manifests PATH, without a name, filter, tier or tags. The run then tests each zone.',
    },
  )
}
