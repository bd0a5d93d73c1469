import { expect, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { consentManifest } from '../consent.ts'
import { judgeAccepted } from './losses.ts'

const empty = { id: 'no-persistence', text: 'It returns empty.', fix: 'Turn it on.' }
const LOSSES = [
  { ...empty, pod: 'db-0' },
  { ...empty, pod: 'db-1' },
  { id: 'no-volume', text: 'It has\nno volume.', fix: 'Mount one.' },
]
const judge = (acceptedLosses: string) => judgeAccepted('shop/db', LOSSES, { acceptedLosses })

test('one refusal has each loss, its fix and its entry for the consent', () => {
  expect(judge('').refusals).toEqual([
    {
      check: 'data loss',
      text: 'A fault could destroy more than recent writes in shop/db. db-0, db-1: It returns empty. It has no volume.',
      todo: expect.stringMatching(
        /^Turn it on. Mount one. .* add shop\/db:no-persistence,shop\/db:no-volume to .* edit configmap/,
      ),
    },
  ])
})

test('the entries that the refusal prints accept the losses, and leave a note', () => {
  const { todo = '' } = judgeAccepted('shop/db', LOSSES, undefined).refusals[0] ?? {}
  const { refusals, notes } = judge(todo.split('--from-literal=acceptedLosses=')[1] ?? '')
  expect(refusals).toEqual([])
  expect(notes[0]).toBe('The consent accepts this loss in shop/db. db-0, db-1: It returns empty.')
})

test.for([
  'shop/db:no-volume',
  'shop/db:no-volume # shop/db:no-persistence',
  'shop/db:no-volume shop/db-2:no-persistence other/db:no-persistence',
])('%j accepts only the one loss', (text) => {
  expect(judge(text).refusals[0]?.todo).toContain('add shop/db:no-persistence to')
})

test('a consent to a loss covers the doubt about it, but not the other way round', () => {
  const doubt = [{ ...empty, id: 'unknown-directory' }]
  expect(judgeAccepted('shop/db', doubt, { acceptedLosses: 'shop/db:no-volume' }).refusals).toEqual(
    [],
  )
  expect(judge('shop/db:no-persistence shop/db:unknown-directory').refusals).toHaveLength(1)
})

test.for(['*', 'shop/db:*', 'shop/db', 'not shop/db:no-volume shop/db:no-persistence'])(
  '%j is no valid list',
  (text) => {
    expect(judge(text).refusals).toMatchObject([{ check: 'consent' }])
  },
)

test('the consent that init writes explains the entry, and accepts nothing', () => {
  const lists = { nodeGroups: ['a'], faults: [], namespaces: [], databases: ['shop/db'] }
  const { data } =
    parseAllDocuments(consentManifest({ clusterUid: 'u', ...lists }))[1]?.toJS() ?? {}
  expect(data.acceptedLosses).toBe('# shop/db:no-persistence\n')
  expect(judgeAccepted('shop/db', LOSSES.slice(0, 1), data).refusals).toMatchObject([
    { check: 'data loss' },
  ])
})
