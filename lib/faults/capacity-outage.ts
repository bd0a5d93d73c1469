import { needAws } from '../cluster/aws/aws.ts'
import {
  isLaunchRefused,
  launchLike,
  type LaunchModel,
  launchModelOf,
} from '../cluster/aws/launch.ts'
import { InconclusiveError, PreflightError } from '../base/model/errors.ts'
import type { Zone } from '../base/model/target.ts'
import { randomLetters } from '../base/std/ids.ts'
import type { Fault, FaultContext, FaultPlan } from './fault.ts'
import { CAPACITY_CALLS, refuseLaunches } from './zone-outage.ts'
import { messageOf } from '../base/std/message-of.ts'

export interface CapacityPlan extends FaultPlan {
  readonly zone: string
  /** The instance to copy for an attempt to launch. */
  readonly model: LaunchModel
}

/** Makes launches in a zone fail with InsufficientInstanceCapacity. Running instances go on. */
export const capacityOutage: Fault<Zone, CapacityPlan> = {
  name: 'capacity-outage',
  does: 'lets launches in a zone fail for a while',
  hits: 'zones',
  reach: 'zone',
  sparesOthers: true,
  needs: ['capacity'],
  calls: [
    ...CAPACITY_CALLS,
    ['ec2', 'RunInstances', 'subnets'],
    // Needed only if the launch succeeds although it should fail.
    ['ec2', 'TerminateInstances', 'made'],
  ],
  closesNodesBy: 'nothing',
  trial: ({ zones: [zone] }) => zone,
  plan: async (view, { name: zone, nodes }) => {
    const ec2 = await needAws(view, 'capacity-outage').ec2()
    const ids = nodes.flatMap(({ instanceId }) => instanceId ?? [])
    const [instance] = await ec2.listInstances(ids)
    const model = instance && launchModelOf(instance)
    if (!model) throw new InconclusiveError(`Zone ${zone} has no instance to launch another like.`)
    return {
      subject: `zone/${zone}`,
      text: `Let no instance be launched in zone ${zone}.`,
      touches: [`zone/${zone}`],
      zone,
      model,
    }
  },
  inject: async (context, { zone }) => {
    const changes = await refuseLaunches(context, zone)
    if (changes.length === 0) {
      throw new PreflightError('The target has no way to take the capacity of a zone away.', {
        hint: "Name the capability capacity in the scenario's needs.",
      })
    }
    return { changes }
  },
  observe: async (context, plan) => {
    const refusal = await attemptLaunch(context, plan)
    return {
      text: `A launch in zone ${plan.zone} is refused: ${refusal}`,
      data: { refusal, ...plan.model },
    }
  },
  endedEarly: async ({ capacity }, { zone }) =>
    (await capacity?.without())?.includes(zone) ? undefined : `Zone ${zone} has capacity again.`,
  recovered: () => Promise.resolve(),
}

/** @returns EC2's message when it refused the launch */
async function attemptLaunch(
  context: FaultContext,
  { zone, model }: CapacityPlan,
): Promise<string> {
  const ec2 = await needAws(context, 'capacity-outage').ec2()
  const token = `zonefall-${randomLetters(16)}`
  let launched: string
  try {
    const { id } = await context.log.change(
      {
        action: `try to launch an instance in zone ${zone}`,
        undo: { kind: 'terminate-launched', token },
      },
      () => launchLike(ec2, model, token, context.labels),
    )
    launched = id
  } catch (error) {
    if (!isLaunchRefused(error)) throw error
    return messageOf(error)
  }
  await context.takeBack([launched])
  throw new InconclusiveError(`Zone ${zone} still has capacity: an instance was launched there.`)
}
