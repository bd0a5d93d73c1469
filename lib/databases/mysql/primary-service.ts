import { applyObjects } from '../../cluster/manifests/apply.ts'
import { orAbsent } from '../../cluster/kube/client/cluster.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import type { Deployment } from '../../runner/scenario/deployment/deployment.ts'
import { POD_NAME_LABEL } from './hosts.ts'

/**
 * A Service that leads to the one server that takes writes. The operator of the database points it
 * to another server after a promotion. The tutorial has no such Service. Its clients write to a
 * pod's own name.
 */
export class PrimaryService {
  readonly name: string
  readonly #context: ScenarioContext
  readonly #deployment: Deployment
  #address: string | undefined

  constructor(context: ScenarioContext, deployment: Deployment) {
    this.#context = context
    this.#deployment = deployment
    this.name = `${deployment.workload.sets[0].statefulSet}-primary`
  }

  /**
   * Makes the Service lead to this pod. The Service is made anew with the same address, because
   * clients may keep the address from DNS. It is deleted with the scenario.
   */
  async pointTo(pod: string): Promise<void> {
    const { cluster, journal } = this.#context.run
    const { namespace, selector, port } = this.#deployment.workload
    const { name } = this
    if (this.#address !== undefined) {
      const deployment = await this.#context.ownDeployment()
      await this.#context.change(deployment, `delete Service ${name}`, ({ core }) =>
        orAbsent(core.deleteNamespacedService({ namespace, name })),
      )
    }
    const service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name, namespace, labels: this.#context.faultContext.labels },
      spec: {
        ...(this.#address === undefined ? {} : { clusterIP: this.#address }),
        selector: { ...selector, [POD_NAME_LABEL]: pod },
        ports: [{ name: 'mysql', port }],
      },
    }
    await applyObjects(cluster, journal, [{ object: service, origin: 'the scenario' }], {
      namespace,
      scope: 'scenario',
    })
    const made = await cluster.core.readNamespacedService({ namespace, name })
    this.#address = made.spec?.clusterIP
  }
}
