import { type Pod, scenario, type ScenarioFixtures } from '../../fixtures/index.ts'
import type { FaultName } from '../../lib/base/model/scenario.ts'
import { Repairs } from './repairs.ts'

export const [A, B] = ['us-east-1a', 'us-east-1b']

export type Tools = Pick<ScenarioFixtures, 'faults' | 'expect'> & {
  pod: Pod
  admin: Repairs
  namespace: string
}

/** Declares a scenario that would pass if nobody ended its fault. */
export function ended<Active extends { heal(): Promise<void> }>(
  name: string,
  declared: readonly FaultName[],
  inject: (tools: Tools) => Promise<Active>,
  repair: (tools: Tools, fault: Active) => Promise<unknown>,
): void {
  scenario(
    name,
    { title: name, faults: declared },
    async ({ database, kubernetes, faults, expect }) => {
      const pod = (await database.pods()).find(({ zone }) => zone === A)!
      const tools = { faults, expect, pod, admin: new Repairs(), namespace: kubernetes.namespace }
      const fault = await inject(tools)
      await repair(tools, fault)
      await fault.heal()
      await expect(database).toBeHealthy()
    },
  )
}
