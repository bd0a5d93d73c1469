import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { z } from 'zod'
import { LabError } from '../../base/model/errors.ts'
import { LAB_CONTEXT_PREFIX } from '../../base/model/lab-folder.ts'
import type { CapacityControl, TargetDescription } from '../../base/model/target.ts'
import { budgetMs } from '../../base/std/budgets.ts'
import { LAB_COMMAND } from './lab.ts'

const labStatus = z.object({
  zones: z.array(z.object({ name: z.string(), capacity: z.boolean() })),
})

/** The command line of a target that is a lab; undefined for any other target. */
export function labOf({
  kind,
  context,
}: Pick<TargetDescription, 'kind' | 'context'>): [string, ...string[]] | undefined {
  if (kind !== 'lab' || !context.startsWith(LAB_CONTEXT_PREFIX)) return undefined
  const [program, ...prefix] = LAB_COMMAND
  return [program, ...prefix, '--name', context.slice(LAB_CONTEXT_PREFIX.length)]
}

/** The target's control over capacity. Only the lab has one, in its command line. */
export function capacityControl(
  target: Pick<TargetDescription, 'kind' | 'context'>,
): CapacityControl | undefined {
  const command = labOf(target)
  if (command === undefined) return undefined
  const [program, ...prefix] = command
  const name = target.context.slice(LAB_CONTEXT_PREFIX.length)
  const lab = (...args: string[]) =>
    promisify(execFile)(program, [...prefix, ...args], {
      timeout: budgetMs('labCommand'),
    })
  return {
    without: async () => {
      const { stdout } = await lab('status', '--json')
      const { zones } = labStatus.parse(JSON.parse(stdout))
      return zones.filter(({ capacity }) => !capacity).map((zone) => zone.name)
    },
    set: async (zone, has) => {
      const turned = has ? 'on' : 'off'
      try {
        await lab('capacity', zone, turned)
      } catch (error) {
        throw new LabError(`The capacity of zone ${zone} could not be turned ${turned}.`, {
          cause: error,
          hint: `npx zonefall lab --name ${name} capacity ${zone} on gives it back.`,
        })
      }
    },
  }
}
