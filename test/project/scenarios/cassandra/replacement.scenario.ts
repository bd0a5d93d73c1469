import { Aws } from '../../../../lib/cluster/aws/aws.ts'
import { cause } from '../../../../lib/faults/active-fault.ts'
import { powerCut } from '../../../../lib/faults/power-cut.ts'
import { terminateInstance } from '../../../../lib/faults/terminate-instance.ts'
import type { Zone } from '../../../../lib/base/model/target.ts'
import { faultContextOf } from '../../../../lib/runner/scenario/fault-context.ts'
import { liveZones } from '../../../../lib/cluster/targets/live-zones.ts'
import { nodesOf } from '../../../benches/probe-zones.ts'
import { demo } from '../../demo.ts'

/**
 * The replacement of a terminated node belongs to the same group, so it is in scope. The next fault
 * hits it.
 */
demo(
  'the node that replaces a terminated one loses its power',
  {
    tags: ['replacement'],
    needs: { zones: 3, capabilities: ['ec2'] },
    faults: ['terminate-instance', 'power-cut'],
    typicalSeconds: 120,
  },
  async (control) => {
    const { run } = control
    const [zone] = run.target.zones
    if (!zone || !run.target.aws) throw new Error('needs a zone of EC2')
    const aws = new Aws(run.target.aws)
    const context = faultContextOf(run, run.target.namespace, aws)
    const zoneNow = async (): Promise<Zone> => {
      const zones = await liveZones(run.cluster, run.target, aws)
      return zones.find(({ name }) => name === zone.name) ?? { name: zone.name, nodes: [] }
    }
    try {
      const terminated = await cause(terminateInstance, context, nodesOf(zone))
      await terminated.heal()
      const cut = await cause(powerCut, context, nodesOf(await zoneNow()))
      await cut.heal()
      const names = (await zoneNow()).nodes.map(({ name }) => name)
      control.evidence({
        check: 'replacement',
        verdict: names.length === 1 && names[0] !== zone.nodes[0]?.name ? 'true' : 'false',
        summary: `${names.join(', ')} in place of ${zone.nodes[0]?.name}`,
      })
    } finally {
      await aws.close()
    }
  },
)
