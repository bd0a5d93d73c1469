import type { AutoScalingGroup, LifecycleState } from '@aws-sdk/client-auto-scaling'
import { expect, test } from 'vitest'
import { isReplaced } from './replacement.ts'

/** @param members a letter for each member's zone; in upper case while it is Pending */
function groupOf(members: string, desired: number, more: object = {}): AutoScalingGroup {
  const Instances = members.split('').map((letter, index) => {
    const zone = letter.toLowerCase()
    const state: LifecycleState = letter === zone ? 'InService' : 'Pending'
    return { InstanceId: `i-${index}`, AvailabilityZone: zone, LifecycleState: state }
  })
  const AvailabilityZones = ['a', 'b', 'c']
  return Object.create({ Instances, AvailabilityZones, DesiredCapacity: desired, ...more })
}

const NO_REBALANCE = { SuspendedProcesses: [{ ProcessName: 'AZRebalance' }] }

test.for<[what: string, before: number, members: string, desired: number, isDone: boolean]>([
  ['the replacement is there', 3, 'abc', 3, true],
  ['it is not launched yet', 3, 'bc', 3, false],
  ['it is Pending', 3, 'Abc', 3, false],
  ['it went to another zone', 3, 'bbc', 3, false],
  ['a shrunk group needs none', 3, 'bc', 2, true],
  ['a shrunk group needs one fewer', 6, 'abbcc', 5, true],
  ['a group is shrunk to nothing', 3, '', 0, true],
  ['a shrunk group still launches', 6, 'aAbb', 4, false],
  ['a shrunk group will launch', 6, 'abb', 4, false],
  ['a shrunk group will even out its zones', 4, 'bbc', 3, false],
  ['a grown group has replaced it, and still launches', 3, 'abcB', 5, true],
  ['a grown group has launched only elsewhere', 3, 'bbcc', 4, false],
  ['a spare in another zone is being replaced', 4, 'abcB', 4, true],
  ['a spare in the zone is being replaced', 6, 'aAbbcc', 6, false],
])('%s', ([, before, members, desired, isDone]) => {
  const ready = members.split('a').length - 1
  const old = { zone: 'a', count: Math.floor(before / 3) }
  // The journals of earlier releases have no desired capacity.
  for (const undo of [old, { ...old, desiredCapacity: before }]) {
    expect(isReplaced(groupOf(members, desired), undo, ready)).toBe(isDone)
  }
})

test('a group that does not even out its zones is excused only if it was shrunk', () => {
  const group = groupOf('bbc', 3, NO_REBALANCE)
  expect(isReplaced(group, { zone: 'a', count: 1, desiredCapacity: 4 }, 0)).toBe(true)
  expect(isReplaced(group, { zone: 'a', count: 1, desiredCapacity: 3 }, 0)).toBe(false)
})

test('a shrunk group is awaited until its members in the zone are Ready', () => {
  expect(isReplaced(groupOf('ab', 2), { zone: 'a', count: 1 }, 0)).toBe(false)
})

test('a group that has left the zone owes it no member', () => {
  const group = groupOf('bbc', 3, { AvailabilityZones: ['b', 'c'] })
  expect(isReplaced(group, { zone: 'a', count: 1 }, 0)).toBe(true)
})
