import type { V1Pod } from '@kubernetes/client-node'
import { Holders } from '../../../discovery/existing/holders.ts'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { archiveVariableIn } from '../../../cluster/manifests/adapt/live-data.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import type { ForeignOperator } from '../../../discovery/recognition/operators.ts'
import { isOperatorPod } from '../../../base/model/operator-label.ts'
import { stopRun } from '../../run/run-stop.ts'
import type { Run } from '../../run/run.ts'
import { deleteAllStatefulSets } from '../../undo/claims.ts'
import type { DatabaseTraits } from './database-traits.ts'
import { type StartingPods, killPods } from './stranger-watch.ts'

/** The pods that an operator makes in the run's own namespace, before it is known which are servers. */
export class OperatorPods implements StartingPods {
  readonly namespace: string
  readonly database: DatabaseTraits
  readonly #run: Run
  readonly #operator: ForeignOperator

  constructor(run: Run, operator: ForeignOperator, database: DatabaseTraits) {
    this.namespace = run.target.namespace
    this.database = database
    this.#run = run
    this.#operator = operator
  }

  async pods(): Promise<readonly V1Pod[]> {
    const { items } = await this.#run.cluster.core.listNamespacedPod({ namespace: this.namespace })
    const before = this.#run.before['Pod'] ?? {}
    return items.filter(
      (pod) => !isOperatorPod(pod) && !(`${this.namespace}/${pod.metadata?.name}` in before),
    )
  }

  containersOf({ spec }: V1Pod): readonly string[] {
    const known = [this.database.facts.port, ...this.database.peerPorts]
    const all = spec?.containers ?? []
    const servers = all.filter(({ ports }) =>
      ports?.some((one) => known.includes(one.containerPort)),
    )
    return [...new Set([...servers, ...all])].map(({ name }) => name)
  }

  async preventRestarts(): Promise<void> {
    const { cluster } = this.#run
    await orAbsent(cluster.objects.delete(this.#operator.one.object))
    await deleteAllStatefulSets(cluster, this.namespace)
  }

  /**
   * An operator's own settings can give pods a bucket that no manifest shows. They would archive
   * under the live database's name.
   *
   * @throws InconclusiveError that names the variable. The pods are then deleted, and the run is over.
   */
  async refuseArchives(pods: readonly V1Pod[]): Promise<void> {
    const holders = new Holders(this.#run.cluster, this.namespace)
    for (const pod of pods) {
      const variable = archiveVariableIn([
        pod.spec,
        ...(await holders.usedBy(pod)).map(({ data }) => data),
      ])
      if (variable === undefined) continue
      const what = `Pod ${pod.metadata?.name} would use a live archive: ${this.#operator.title} gave it ${variable}.`
      stopRun(this.#run, what)
      await killPods(this.#run, this)
      throw new InconclusiveError(`${what} Its pods are deleted, and the run has ended.`, {
        hint: "If a pod had started, check the archive. Take the variable out of the operator's settings, or test the database where it runs, with --existing.",
      })
    }
  }
}
