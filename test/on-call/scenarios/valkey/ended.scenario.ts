/** These faults need a shell in the pod, and etcd's image has none. */
import { A, ended, type Tools } from '../../ended.ts'

const stopExperiment = ({ admin }: Tools) => admin.stopExperiment()
const pause = ({ faults, pod }: Tools) => faults.pauseProcess(pod)

ended('stall', ['stall-volume'], ({ faults, pod }) => faults.stallVolume(pod), stopExperiment)
ended(
  'zone-stall',
  ['zone-volume-stall'],
  ({ faults }) => faults.stallZoneVolumes(A),
  stopExperiment,
)
ended('pause', ['pause-process'], pause, ({ admin, namespace, pod }, { plan }) =>
  admin.kubectl(`-n ${namespace} exec ${pod.name} -- sh -c`, `kill -CONT ${plan.pid}`),
)
ended('by-itself', ['pause-process', 'kill-process'], pause, ({ faults, pod }) =>
  faults.killProcess(pod),
)
