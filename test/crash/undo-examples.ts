import type { AnyFault } from '../../lib/faults/fault.ts'
import { frozenZone } from '../../lib/faults/frozen-nodes.ts'
import { FAULTS } from '../../lib/faults/index.ts'
import type { Undo } from '../../lib/base/model/journal.ts'

/**
 * The zones of the crash test. The instance of `kept` goes on running, the one of `dark` loses its
 * power, and the one of `ended` is terminated.
 */
type CrashZone = 'kept' | 'dark' | 'ended'

/**
 * The fault that leaves a change in the crash test, and the zone where it does. `by hand`:
 * `crash-every-kind.ts` makes the change. `none`: only deployments and users' own machines have
 * such changes, and the crash test has neither. `alone`: its fault takes a minute and would end the
 * others' cordons, so it is crashed only by itself.
 */
type Example = { readonly fault: AnyFault; readonly zone: CrashZone } | 'by hand' | 'alone' | 'none'

/** An example for each kind of undo. In each zone, the faults are caused in this order. */
export const UNDO_EXAMPLES: Readonly<Record<Undo['kind'], Example>> = {
  'delete-object': 'by hand',
  'delete-claims': 'none',
  'drop-test-data': 'none',
  'scale-statefulset': 'none',
  'set-unschedulable': { fault: FAULTS['cordon-zone'], zone: 'kept' },
  'remount-volume': { fault: FAULTS['detach-volume'], zone: 'kept' },
  'continue-process': { fault: FAULTS['pause-process'], zone: 'kept' },
  'restore-fields': 'by hand',
  'restore-capacity': { fault: FAULTS['capacity-outage'], zone: 'kept' },
  'thaw-nodes': { fault: frozenZone, zone: 'kept' },
  'restore-acl-association': { fault: FAULTS['zone-partition'], zone: 'kept' },
  'delete-acl': { fault: FAULTS['zone-partition'], zone: 'kept' },
  'await-replacement': { fault: FAULTS['terminate-instance'], zone: 'ended' },
  'stop-experiment': { fault: FAULTS['stall-volume'], zone: 'dark' },
  'cancel-zonal-shift': 'alone',
  'start-instances': { fault: FAULTS['power-cut'], zone: 'dark' },
  'resume-processes': { fault: FAULTS['power-cut'], zone: 'dark' },
  'delete-schedule': { fault: FAULTS['power-cut'], zone: 'dark' },
  'remove-taint': { fault: FAULTS['out-of-service'], zone: 'dark' },
  'release-node': 'by hand',
  'terminate-launched': 'by hand',
  'delete-copies': 'by hand',
  'restart-databases': 'none',
  'report-health': 'none',
  none: 'none',
}
