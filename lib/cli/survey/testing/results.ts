import { PreflightError } from '../../../base/model/errors.ts'
import { checkGate, type GateFlags } from '../gate.ts'
import type { Survey } from '../survey-result.ts'

/** A Cluster of CloudNativePG. With 3 instances it has no risk. */
export function postgres(name: string, instances: number | string = 3, spec: object = {}): object {
  return {
    apiVersion: 'postgresql.cnpg.io/v1',
    kind: 'Cluster',
    metadata: { name },
    spec: {
      instances,
      affinity: { topologyKey: 'topology.kubernetes.io/zone', podAntiAffinityType: 'required' },
      storage: { size: '2Gi' },
      postgresql: {
        synchronous: { method: 'any', number: 1, dataDurability: 'required', failoverQuorum: true },
        parameters: { max_slot_wal_keep_size: '1GB' },
      },
      ...spec,
    },
  }
}

/** A line for each database: `default/orders at-risk apps/orders`. */
export function rowsOf({ databases }: Survey, root: string): string[] {
  return databases
    .map(({ namespace, name, result, source }) => `${namespace}/${name} ${result} ${source}`)
    .map((row) => row.replaceAll(`${root}/`, '').replaceAll(root, '.'))
    .toSorted()
}

export function leftOutOf({ leftOut }: Survey, root: string): string[] {
  return leftOut.map(({ kind, path }) => `${kind} ${path.replace(`${root}/`, '')}`).toSorted()
}

export const MAY_BE_EMPTY: GateFlags = { failOn: 'medium', allowNoDatabase: true }

export function exitCodeOf(survey: Survey, flags: GateFlags = { failOn: 'medium' }): number {
  try {
    return checkGate(survey, flags).exitCode
  } catch (error) {
    if (error instanceof PreflightError) return 3
    throw error
  }
}
