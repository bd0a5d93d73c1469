import { expect, test } from 'vitest'
import { extractWordings } from './testing/extract-wordings.ts'
import { RECORDED_WORDINGS, type Wording, wordingsTable } from './testing/wordings.ts'

/** The last release of each minor version that clusters run. */
const VERSIONS = ['v1.33.13', 'v1.34.4', 'v1.35.12', 'v1.36.3', 'v1.37.3']

/** `npx vitest run --config vitest.lab.config.ts scheduler-wordings.long -u` writes the table anew. */
test('each supported Kubernetes says what is recorded of it', async () => {
  const found = new Map<string, readonly Wording[]>()
  for (const version of VERSIONS) {
    const [minor = ''] = /\d+\.\d+/.exec(version) ?? []
    found.set(minor, await extractWordings(version))
  }
  await expect(wordingsTable(found)).toMatchFileSnapshot(RECORDED_WORDINGS)
})
