import type { Instance } from '@aws-sdk/client-ec2'
import { poll, until } from '../../base/std/poll.ts'
import type { Ec2 } from './ec2.ts'

/** How an instance is stopped: by its operating system, or suddenly, as in a power cut. */
export type StopMode = 'orderly' | 'power-cut'

/** Name of an instance's state; `absent` if EC2 doesn't list it yet, or no longer. */
export function stateOf(instance: Instance | undefined): string {
  return instance?.State?.Name ?? 'absent'
}

/**
 * The state and its reason: an instance that may not use its disk's KMS key stops again at once.
 */
export function describeState(instance: Instance | undefined): string {
  const { Message: why = '' } = instance?.StateReason ?? {}
  return why === '' ? stateOf(instance) : `${stateOf(instance)} (${why})`
}

/** The states of these instances, by id. */
export async function readStates(
  ec2: Ec2,
  ids: readonly string[],
): Promise<Readonly<Record<string, string>>> {
  const found = await ec2.listInstances(ids)
  return Object.fromEntries(
    ids.map((id) => [id, stateOf(found.find(({ InstanceId }) => InstanceId === id))]),
  )
}

/** Stops them all with one call, so that they go at the same time. */
export async function stopInstances(
  { client, sdk }: Ec2,
  ids: readonly string[],
  mode: StopMode,
): Promise<void> {
  const cut = mode === 'power-cut' ? { SkipOsShutdown: true, Force: true } : {}
  await client.send(new sdk.StopInstancesCommand({ InstanceIds: [...ids], ...cut }))
}

/** EC2 may show `shutting-down` for long after the OS has ended. */
export const TERMINATED_WITHIN_MS = 900_000

/**
 * Looks each second until every instance is in one of the states; SDK waiters begin at 15 s.
 *
 * @throws WaitTimeoutError
 */
export async function awaitStates(
  ec2: Ec2,
  ids: readonly string[],
  wanted: readonly string[],
  signal?: AbortSignal,
): Promise<void> {
  await until(
    {
      what: `instances ${ids.join(', ')} to be ${wanted.join(' or ')}`,
      budget: 'instanceState',
      ...(wanted.includes('terminated') && { budgetMs: TERMINATED_WITHIN_MS }),
      intervalMs: 1000,
      signal,
    },
    async () => {
      const found = await ec2.listInstances(ids)
      const seen = ids.map((id) => found.find(({ InstanceId }) => InstanceId === id))
      return (
        seen.every((instance) => wanted.includes(stateOf(instance))) ||
        ids.map((id, i) => `${id}: ${describeState(seen[i])}`)
      )
    },
  )
}

/**
 * Starts instances that are stopped or about to stop, and returns when EC2 has accepted that for
 * all of them. It asks for each one, whatever state EC2 describes. The answer to a change tells the
 * present state, but a description may tell an old one. An instance that runs stays as it is.
 *
 * @returns those that run or soon will; the others are gone for good
 * @throws WaitTimeoutError, while one is stopping or there is no capacity for it
 */
export async function startStopped(
  ec2: Ec2,
  ids: readonly string[],
  signal?: AbortSignal,
): Promise<readonly string[]> {
  const isStarted = await Promise.all(ids.map((id) => startOne(ec2, id, signal)))
  return ids.filter((_, index) => isStarted[index])
}

async function startOne(ec2: Ec2, id: string, signal?: AbortSignal): Promise<boolean> {
  const { client, sdk } = ec2
  let absentSinceMs: number | undefined
  return poll(
    { what: `instance ${id} to be startable`, budget: 'instanceState', intervalMs: 1000, signal },
    async () => {
      try {
        await client.send(new sdk.StartInstancesCommand({ InstanceIds: [id] }))
        return { done: true, value: true }
      } catch (error) {
        const { name, message } = error instanceof Error ? error : { name: '', message: '' }
        if (!NOT_STARTABLE.has(name)) throw error
        if (name === 'InvalidInstanceID.NotFound') {
          absentSinceMs ??= performance.now()
          const isGone = performance.now() - absentSinceMs >= ec2.behindMs
          return isGone ? { done: true, value: false } : { done: false, seen: message }
        }
        absentSinceMs = undefined
        const { [id]: state = 'absent' } = await readStates(ec2, [id])
        // An answer may tell an old state, but never a future one.
        const isEnding = state === 'terminated' || state === 'shutting-down'
        return isEnding
          ? { done: true, value: false }
          : { done: false, seen: `${state}: ${message}` }
      }
    },
  )
}

/** Reasons why an instance can't be started now, but perhaps later. */
const NOT_STARTABLE = new Set([
  'IncorrectInstanceState',
  'InsufficientInstanceCapacity',
  'InvalidInstanceID.NotFound',
])

/**
 * The subnets of all interfaces of some instances: with the VPC CNI's custom networking, pods have
 * addresses in other subnets than their nodes.
 */
export function subnetsOf(
  instances: readonly Pick<Instance, 'SubnetId' | 'NetworkInterfaces'>[],
): string[] {
  const all = instances.flatMap(({ SubnetId, NetworkInterfaces = [] }) => [
    SubnetId,
    ...NetworkInterfaces.map((one) => one.SubnetId),
  ])
  return [...new Set(all.filter((id) => id !== undefined))]
}
