import type { Schedule } from '../../base/model/operation.ts'
import { dueTimesNs, type LoadOptions } from './pace.ts'

/** The same read again and again, for an application that takes no test data. */
export function readSchedules(options: LoadOptions): Schedule[] {
  return options.clients.map((client) => ({
    workload: 'set',
    ...client,
    operations: dueTimesNs(options, client).map((dueNs, index) => ({
      index,
      kind: 'read-set',
      key: 'read',
      dueNs,
    })),
  }))
}
