import { expect, test, vi } from 'vitest'
import { restartDatabase } from '../../migrate/restart-database.ts'
import type { Undo } from '../../base/model/journal.ts'
import { inUndoOrder, UNDO_KINDS } from './kinds.ts'
import type { UndoTools } from './tools.ts'

vi.mock('../../migrate/restart-database.ts')

const volume = {
  namespace: 'd',
  pod: 'p',
  uid: 'u',
  node: 'n',
  wasUnschedulable: true,
  volumeId: 'vol-1',
  instanceId: 'i-1',
  attachment: 'csi-1',
}

test('each undo comes after what it needs; else youngest first', () => {
  const youngestFirst: Undo[] = [
    { kind: 'delete-schedule', name: 'n' },
    { kind: 'restart-databases', hosts: [], onInstance: 'ssh {id}', restart: 'true' },
    { kind: 'delete-copies', token: 't' },
    { kind: 'delete-acl', token: 't' },
    { kind: 'stop-experiment', token: 't' },
    { kind: 'delete-object', apiVersion: 'v1', objectKind: 'Pod', name: 'p', awaitGone: true },
    { kind: 'remount-volume', ...volume },
    { kind: 'start-instances', instances: [] },
    { kind: 'set-unschedulable', node: 'n', value: false },
    { kind: 'restore-acl-association', subnetId: 's', aclId: 'a', token: 't' },
    { kind: 'restore-capacity', zone: 'z' },
    { kind: 'terminate-launched', token: 't' },
    {
      kind: 'await-replacement',
      group: 'g',
      zone: 'z',
      count: 1,
      instance: { id: 'i', node: 'm' },
    },
  ]
  expect(inUndoOrder(youngestFirst.map((undo) => ({ undo }))).map(({ undo }) => undo.kind)).toEqual(
    [
      'terminate-launched',
      'stop-experiment',
      'restore-acl-association',
      'restore-capacity',
      'delete-acl',
      'start-instances',
      'await-replacement',
      'remount-volume',
      'set-unschedulable',
      'delete-object',
      'delete-copies',
      'restart-databases',
      'delete-schedule',
    ],
  )
})

test.each([
  ['dead', ['await-replacement', 'remove-taint']],
  ['other', ['remove-taint', 'await-replacement']],
])('only the taint of a terminated node stays until its replacement: %s', (node, order) => {
  const youngestFirst: Undo[] = [
    { kind: 'remove-taint', node, key: 'k', effect: 'NoExecute' },
    {
      kind: 'await-replacement',
      group: 'g',
      zone: 'z',
      count: 1,
      instance: { id: 'i', node: 'dead' },
    },
  ]
  expect(inUndoOrder(youngestFirst.map((undo) => ({ undo }))).map(({ undo }) => undo.kind)).toEqual(
    order,
  )
})

test('legacy databases that did not restart are counted, and the hint has the command', async () => {
  const hosts = ['i-1', 'i-2', 'i-3'].map((instanceId) => ({ instanceId, address: instanceId }))
  vi.mocked(restartDatabase).mockRejectedValueOnce(new Error('no route'))
  const undo = { kind: 'restart-databases', hosts, onInstance: 'ssh', restart: 'start-db' } as const
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- this undo needs no other tool
  const tools = { signal: new AbortController().signal } as UndoTools
  await expect(UNDO_KINDS[undo.kind].execute(undo, tools)).rejects.toMatchObject({
    name: 'CleanupError',
    message: expect.stringMatching(/^1 of 3 /),
    hint: expect.stringMatching(/i-1.*start-db$/),
  })
})
