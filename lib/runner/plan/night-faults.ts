import { declarationOf } from '../../base/model/built-in-faults.ts'
import type { FaultName, ScenarioInfo } from '../../base/model/scenario.ts'
import { ownFile } from '../../base/std/installation.ts'

/** The file of the package with the three faults, for any database. */
export const FAULTS_TEMPLATE = 'examples/scenarios/cassandra/faults.scenario.ts'

const THREE_FAULTS: readonly FaultName[] = ['cordon-zone', 'detach-volume', 'terminate-instance']

/** These hit a zone or a volume, although they take no node down. */
const SPARING_NODES: ReadonlySet<FaultName> = new Set([
  'cordon-zone',
  'detach-volume',
  'lose-volume',
  'stall-volume',
  'slow-volume',
  'zonal-shift',
])

/**
 * What the owner of a night must know about the faults that it lacks; undefined if it has all three.
 *
 * @param chosen the scenarios of its suites
 * @param possible those that its cluster can run
 */
export function noteOnMissingFaults(
  chosen: readonly ScenarioInfo[],
  possible: readonly ScenarioInfo[],
): string | undefined {
  const faults = faultsOf(possible.filter(({ options }) => options.skip === undefined))
  const missing = THREE_FAULTS.filter((fault) => !faults.includes(fault))
  if (missing.length === 0) return undefined
  const lack = faults.some(hitsInfrastructure)
    ? `This night has no ${missing.join(' and no ')}.`
    : 'This night has no fault of a zone, a node or a volume.'
  const remedy = missing.every((fault) => faultsOf(chosen).includes(fault))
    ? 'Those scenarios are skipped, and npx zonefall plan says why.'
    : `To test manifests with these faults, copy ${ownFile(FAULTS_TEMPLATE)} into their folder of scenarios/.`
  return `${lack} ${remedy}`
}

function faultsOf(scenarios: readonly ScenarioInfo[]): FaultName[] {
  return scenarios.flatMap(({ options }) => options.faults ?? [])
}

function hitsInfrastructure(fault: FaultName): boolean {
  return declarationOf(fault).breaks !== 'other' || SPARING_NODES.has(fault)
}
