import type { V1Node, V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { DONE, instances, scriptedEc2 } from '../cluster/aws/testing/scripted-ec2.ts'
import { cause } from './active-fault.ts'
import { terminateInstance, type TerminationPlan } from './terminate-instance.ts'
import { notingContext } from './testing/noting-context.ts'

const instance = { id: 'i-0a', node: 'n', zone: 'a', bootId: '' }
const PLAN: TerminationPlan = {
  subject: 'pod/db-0',
  text: '',
  touches: [],
  instances: [instance],
  groups: [{ instance, group: 'g', count: 1, desiredCapacity: 3 }],
  pods: [{ name: 'db-0', containerIds: ['c'] }],
  outOfService: false,
  abrupt: false,
}

interface World extends Partial<TerminationPlan> {
  readonly states?: readonly string[]
  /** The message of the Node's condition Ready. */
  readonly says?: string
  readonly isPodEnded?: boolean
  /** For how many looks the pod is still Ready. */
  readonly readyLooks?: number
}

/** Terminates an instance whose Node is never removed. */
async function terminate(
  world: World,
): Promise<{ notes: string[]; shutdown: unknown; skips: unknown }> {
  const { states = ['terminated'], says = '', isPodEnded, readyLooks = 0, ...options } = world
  const DescribeInstances = states.map((state) => instances({ 'i-0a': state }))
  await using aws = await scriptedEc2({ DescribeInstances, TerminateInstances: [DONE] }, 0)
  const notes: string[] = []
  const node: V1Node = {
    metadata: { name: 'n', resourceVersion: '1' },
    spec: { providerID: 'aws:///a/i-0a' },
    status: { conditions: [{ type: 'Ready', status: 'False', message: says }] },
  }
  let [looks, isDeleted] = [0, false]
  const pod = (): V1Pod => ({
    metadata: { name: 'db-0', uid: 'u' },
    spec: { nodeName: 'n', containers: [] },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: looks <= readyLooks ? 'True' : 'False' }],
      containerStatuses: [
        {
          name: 'db',
          image: '',
          imageID: '',
          ready: true,
          restartCount: 0,
          containerID: 'c',
          state: isPodEnded ? { terminated: { exitCode: 0 } } : { running: {} },
        },
      ],
    },
  })
  const core = {
    readNode: async () => node,
    patchNode: async () => void notes.push(`tainted after ${aws.calls.length - 1} looks at EC2`),
    deleteNamespacedPod: async () => (isDeleted = true),
    listNamespacedPod: async () => {
      looks += 1
      if (looks === readyLooks + 1) notes.push('not Ready')
      return { items: isDeleted ? [] : [pod()] }
    },
  }
  const context = notingContext(notes, { cluster: { core }, aws: { ec2: async () => aws.ec2 } })
  const fault = { ...terminateInstance, plan: async () => ({ ...PLAN, ...options }) }
  const { observation } = await cause(fault, context, { subject: '', nodes: [] })
  const skips = aws.requests[0]?.get('SkipOsShutdown')
  return { notes, shutdown: observation.data['shutdown'], skips }
}

test('it is injected at once, and released only after the end of its instance', async () => {
  const states = ['shutting-down', 'terminated']
  const { notes } = await terminate({ states, outOfService: true, readyLooks: Infinity })
  expect(notes).toEqual([
    'fault.planned',
    'fault.injected',
    'terminate i-0a (n) of group g',
    'tainted after 2 looks at EC2',
    'taint node n node.kubernetes.io/out-of-service',
    'delete pod db-0 (u) by force',
    'fault.observed',
  ])
})

test('it returns only when the dead pod no longer looks Ready', async () => {
  const { notes } = await terminate({ readyLooks: 2 })
  expect(notes.slice(-2)).toEqual(['not Ready', 'fault.observed'])
})

const says = '[node is shutting down, PLEG is not healthy]'

test.each<[string, World]>([
  ['orderly', { says, isPodEnded: true }],
  ['orderly', { says, isPodEnded: true, outOfService: true }],
  ['unannounced', {}],
  ['unannounced', { outOfService: true }],
  ['abrupt', { abrupt: true }],
  ['unknown', { says }],
  ['unknown', { isPodEnded: true }],
  ['unknown', { isPodEnded: true, abrupt: true }],
  ['unknown', { says, pods: [] }],
])('the shutdown is %s for %j', async (shutdown, world) => {
  expect(await terminate(world)).toMatchObject({ shutdown, skips: world.abrupt ? 'true' : null })
})

test.each([true, false])(
  'an abrupt end whose kubelet had time to announce it proves nothing',
  async (isPodEnded) => {
    await expect(terminate({ abrupt: true, says, isPodEnded })).rejects.toThrow('was not abrupt')
  },
)
