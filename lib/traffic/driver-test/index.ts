/** `zonefall/driver-test`: checks a driver against a running server, in any test runner. */
import { bundleAgent } from '../agent/bundle.ts'
import { loadDriver } from '../driver/load-driver.ts'
import type { DatabaseDefinition } from '../../base/model/database-definition.ts'
import { checkRules, type ContractResult } from './rules.ts'
import type { TestServer } from './session.ts'

export type { ContractResult, TestServer }

/**
 * Checks the rules on which a verdict depends. It writes only below names that begin with
 * `zonefall_`, but a wrong `tearDown` may remove more: use a server that nobody needs.
 *
 * @throws an Error that lists the broken rules
 */
export async function checkDriver(
  definition: DatabaseDefinition,
  server: TestServer,
): Promise<ContractResult> {
  const driver = await loadDriver(definition)
  await bundleAgent(definition)
  return checkRules(definition, driver, server)
}
