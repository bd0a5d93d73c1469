import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Administrator } from './administrator.ts'
import type { Job } from './job.ts'
import { withdrawAndRestore } from './policies.ts'
import type { Relay } from './relay.ts'
import { type Api, type Disturbance, type NodeChange, type Night, ZONES } from './schedule.ts'
import { changeSpareNode } from './spare-node.ts'

export const SHOP = join(import.meta.dirname, 'shop.yaml')

/** For how long after a night a change of nodes still waits for a spare node. */
const OVERTIME_MS = 60_000

export interface Surroundings {
  readonly admin: Administrator
  readonly relays: Readonly<Record<Api, Relay>>
  readonly log: (text: string) => void
}

/** What the disturbances of a night did, so that the run isn't blamed for it. */
export interface Disturbed {
  readonly done: Disturbance[]
  readonly terminatedInstances: string[]
  /** Disturbances that could not be carried out. */
  readonly errors: string[]
}

/** Carries out a night's schedule while its job runs. It returns when both have ended. */
export async function disturb(
  { disturbances }: Night,
  job: Job,
  { admin, relays, log }: Surroundings,
): Promise<Disturbed> {
  const result: Disturbed = { done: [], terminatedInstances: [], errors: [] }
  let giveUpAtMs = Infinity
  const over = job.ended.then(() => (giveUpAtMs = performance.now() + OVERTIME_MS))

  const changeNode = async (change: NodeChange): Promise<string> => {
    do {
      const outcome = await changeSpareNode(admin, change)
      if (outcome?.terminated) result.terminatedInstances.push(outcome.terminated)
      if (outcome) return outcome.text
      await delay(5000)
    } while (performance.now() < giveUpAtMs)
    return 'no node could be spared'
  }
  const setCapacity = (state: 'on' | 'off'): Promise<unknown> =>
    Promise.all(ZONES.map((zone) => admin.lab(`capacity ${zone} ${state}`)))

  const carryOut = async (action: Disturbance): Promise<string> => {
    switch (action.kind) {
      case 'drop':
      case 'silence':
      case 'throttle': {
        const end = relays[action.api].begin(action.kind)
        await delay(action.forMs)
        return `it hit ${end()} ${action.kind === 'throttle' ? 'requests' : 'connections'}`
      }
      case 'add-node':
      case 'replace-node':
      case 'remove-node':
        return changeNode(action)
      case 'delay-launches':
        await setCapacity('off')
        await delay(action.forMs)
        await setCapacity('on')
        return 'EC2 has capacity again'
      case 'roll-out':
        return admin.kubectl('-n shop rollout restart deployment web')
      case 'delete-deployment':
        await admin.kubectl('-n shop delete deployment preview')
        await delay(action.forMs)
        return admin.kubectl('apply -l app=preview -f', SHOP)
      case 'delete-pod':
        return admin.kubectl(`-n shop delete pod ${action.pod} --wait=false --ignore-not-found`)
      case 'withdraw':
        return withdrawAndRestore(admin)
      case 'cancel':
      case 'kill':
        await job[action.kind]()
    }
    return 'the step has ended'
  }

  const whenDue = async (one: Disturbance, after?: Promise<void>): Promise<void> => {
    const name = JSON.stringify(one)
    if (!(await job.reaches(one.stage))) return log(`left out ${name}: its stage never came`)
    await Promise.all([delay(one.afterMs), after])
    log(`begin ${name}`)
    try {
      log(`end ${one.kind}: ${(await carryOut(one)).trim()}`)
      result.done.push(one)
    } catch (error) {
      log(`failed ${one.kind}: ${String(error)}`)
      result.errors.push(`The test could not carry out ${name}: ${String(error)}`)
    }
  }

  // Each change of nodes needs the one before it.
  let nodeChanges = Promise.resolve()
  const all = disturbances.map((one) =>
    'zone' in one ? (nodeChanges = whenDue(one, nodeChanges)) : whenDue(one),
  )
  await Promise.all([over, ...all])
  return result
}
