import type { V1Service } from '@kubernetes/client-node'
import { Cluster } from '../../cluster/kube/client/cluster.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { setupInventory, setupsOf } from '../project/setup-manifests.ts'
import type { RunOptions } from '../run/records.ts'
import {
  findApplication,
  notInManifests,
  ownUrlOf,
  selectorOf,
} from '../preflight/find-application.ts'

/**
 * Checks that the manifests have the Service of each application, before a target starts.
 *
 * @throws PreflightError
 */
export async function checkOwnApplications(
  selected: readonly Pick<ScenarioInfo, 'id'>[],
  { access = {}, manifests }: Pick<RunOptions, 'access' | 'manifests'>,
): Promise<void> {
  for (const setup of setupsOf(selected)) {
    const application = access[setup]?.application
    if (!application) continue
    const url = ownUrlOf(application)
    const { objects, operator } = await setupInventory(setup, manifests)
    const service: V1Service | undefined = objects.find(
      ({ object: { kind, metadata } }) => kind === 'Service' && metadata.name === url.service,
    )?.object
    if (service) selectorOf(service, url)
    else if (!operator) throw notInManifests(url)
  }
}

/**
 * Checks that the run may call the applications of running databases, before it changes anything.
 *
 * @throws PreflightError
 */
export async function checkRunningApplications(
  target: TargetDescription,
  { existing = {} }: Pick<RunOptions, 'existing'>,
): Promise<void> {
  for (const { access, pods } of Object.values(existing)) {
    if (!access.application) continue
    const place = { namespace: pods.namespace, isLab: target.kind === 'lab' }
    await findApplication(await Cluster.connect(target), access.application, place)
  }
}
