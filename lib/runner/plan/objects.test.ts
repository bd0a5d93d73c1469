import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { planSystem } from './objects.ts'

test('a StatefulSet has a note if its pods wait for one another', async () => {
  const lab = { kind: 'lab', namespace: 'default' } as const
  const notesOf = async (path?: string) => {
    const { objects } = await planSystem('cassandra', lab, path === undefined ? {} : { path })
    return objects.filter(({ kind }) => kind === 'StatefulSet').map(({ note }) => note)
  }
  expect(await notesOf()).toEqual([expect.stringContaining('While one pod waits')])
  const parallel = 'test/project/manifests/cassandra.yaml'
  expect(await notesOf(join(INSTALL_ROOT, parallel))).toEqual([undefined])
})
