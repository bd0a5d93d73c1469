import { readFile } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { extractWordings } from './testing/extract-wordings.ts'
import { readWordings, wordingsTable } from './testing/wordings.ts'

/** If this fails after an update, `scheduler-wordings.long.lab.test.ts` records the new texts. */
test('the Kubernetes of the lab says what is recorded of its version', async () => {
  const goMod = new URL('../../../lab/artifacts/go/go.mod', import.meta.url)
  const [, version = ''] = /k8s\.io\/kubernetes (v\S+)/.exec(await readFile(goMod, 'utf8')) ?? []
  const minor = version.replace(/^v(\d+\.\d+)\..*$/, '$1')
  const recorded = readWordings().get(minor) ?? []
  const found = await extractWordings(version)
  expect(wordingsTable(new Map([[minor, found]]))).toBe(wordingsTable(new Map([[minor, recorded]])))
})
