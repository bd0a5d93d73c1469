import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../../base/std/installation.ts'

const read = (path: string): Promise<string> => readFile(join(INSTALL_ROOT, path), 'utf8')

test('the page about migrations says what to do about each thing that is refused, and of no other', async () => {
  const union = /type FindingId =\n((?: +\| '[\w-]+'\n)+)/.exec(await read('lib/migrate/judge.ts'))
  const known = [...(union?.[1] ?? '').matchAll(/'([\w-]+)'/g)].map(([, id = '']) => id)
  expect(known.length).toBeGreaterThan(20)
  const page = await read('docs/migrate-from-ec2.md')
  const table = page.slice(page.indexOf('## What is refused'))
  const cells = [...table.matchAll(/^\| (`.*?) \|/gm)].flatMap(([, cell = '']) =>
    [...cell.matchAll(/`([\w-]+)`/g)].map(([, id = '']) => id),
  )
  expect(cells.toSorted()).toEqual(known.toSorted())
})
