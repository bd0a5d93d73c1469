import { expect, it } from 'vitest'
import { groupProblems, type GroupView, isGroupPrimary } from './group.ts'

const UUIDS = ['a', 'b', 'c']

/** The view of one server; the first one is the primary. */
function view(index: number, states = ['ONLINE', 'ONLINE', 'ONLINE']): GroupView {
  return {
    pod: `mysql-${index}`,
    facts: { serverId: 100 + index, serverUuid: UUIDS[index] ?? '', isReadOnly: index > 0 },
    members: states.map((state, at) => ({ id: UUIDS[at] ?? '', state, isPrimary: at === 0 })),
  }
}

it('finds nothing wrong with a group in which only the primary takes writes', () => {
  expect(groupProblems([view(0), view(1), view(2)])).toEqual([])
})

it('names a server that takes writes outside the group', () => {
  const states = ['ONLINE', 'ONLINE']
  const alone = view(2)
  const facts = { ...alone.facts, isReadOnly: false }
  // A server that never was in a group has no id there.
  const members = [{ id: '', state: 'OFFLINE', isPrimary: false }]
  expect(groupProblems([view(0, states), view(1, states), { ...alone, facts, members }])).toEqual([
    'mysql-0 is in a group with 2 of 3 members online.',
    'mysql-1 is in a group with 2 of 3 members online.',
    'mysql-2 is not in the group: OFFLINE.',
    'mysql-2 takes writes, but is not the primary.',
  ])
})

it('accepts a group in multi-primary mode', () => {
  const members = UUIDS.map((id) => ({ id, state: 'ONLINE', isPrimary: true }))
  const servers = [view(0), view(1), view(2)].map(({ pod, facts }) => ({
    pod,
    members,
    facts: { ...facts, isReadOnly: false },
  }))
  expect(groupProblems(servers)).toEqual([])
})

it('names two groups', () => {
  const own = { id: 'c', state: 'ONLINE', isPrimary: true }
  const second = { ...view(2), members: [own] }
  const facts = { ...second.facts, isReadOnly: false }
  expect(groupProblems([view(0), view(1), { ...second, facts }])).toEqual([
    'mysql-2 is in a group with 1 of 3 members online.',
    '2 servers are the primary of a group.',
  ])
})

it('takes no server for the primary that has lost the majority', () => {
  expect(isGroupPrimary(view(0))).toBe(true)
  expect(isGroupPrimary(view(1))).toBe(false)
  expect(isGroupPrimary(view(0, ['ONLINE', 'UNREACHABLE', 'ONLINE']))).toBe(true)
  expect(isGroupPrimary(view(0, ['ONLINE', 'UNREACHABLE', 'UNREACHABLE']))).toBe(false)
})
