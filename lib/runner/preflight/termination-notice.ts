import type { ScenarioInfo } from '../../base/model/scenario.ts'
import type { Target } from '../../cluster/targets/target.ts'
import { faultNamed } from '../../faults/index.ts'
import { destroysNodes } from './outage/local-volumes.ts'

/** The warning with which a run begins if it may terminate a node, because that can't be undone. */
export function terminationNotice(
  selected: readonly Pick<ScenarioInfo, 'options'>[],
  { kind }: Pick<Target, 'kind'>,
): string | undefined {
  const { length } = selected.filter(({ options }) =>
    options.faults?.some((fault) => destroysNodes(faultNamed(fault))),
  )
  if (length === 0 || kind === 'kubeconfig') return undefined
  const nodes = length === 1 ? 'a node' : 'nodes'
  return kind === 'lab'
    ? `This run will terminate ${nodes} of the lab.`
    : `This run will terminate ${nodes} of your cluster, if the consent allows it and an Auto Scaling group or Karpenter would replace ${length === 1 ? 'it' : 'them'}.`
}
