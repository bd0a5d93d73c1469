import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { job, manifest, object } from '../../discovery/survey/testing/manifests.ts'
import { makeSurvey } from './survey.ts'

const root = mkdtempSync(join(tmpdir(), 'zonefall-run-command-'))
afterAll(() => rmSync(root, { recursive: true }))

const FOLDERS = {
  db: manifest('db', 'mysql', 3, { container: { envFrom: [{ secretRef: { name: 'login' } }] } }),
  init: job('true'),
  login: object('Secret', 'login', {}),
  other: manifest('other', 'postgres', 3),
  proxy: manifest('proxy', 'proxysql', 2, { kind: 'Deployment' }),
}
for (const [name, [content]] of Object.entries(FOLDERS)) {
  mkdirSync(join(root, name))
  writeFileSync(join(root, name, 'all.yaml'), JSON.stringify(content))
}

test.for([
  ['db', 'db'],
  ['db init', 'db init'],
  ['db proxy/all.yaml', 'db proxy/all.yaml'],
  ['db other', 'db'],
  ['.', 'db login proxy'],
] as const)('after a survey of %s, the run reads %s', async ([named, read]) => {
  const { databases } = await makeSurvey({ file: named.split(' ').map((one) => join(root, one)) })
  const paths = databases
    .find(({ name }) => name === 'db')
    ?.run?.split(' --manifests ')
    .slice(1)

  expect(paths?.map((path) => relative(root, path)).toSorted()).toEqual(read.split(' '))
})
