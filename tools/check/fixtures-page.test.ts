import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { fixturesPage } from './fixtures-page.ts'

test('docs/fixtures.md has all that the exported types offer', { timeout: 120_000 }, async () => {
  const page = fixturesPage(INSTALL_ROOT)
  expect(page).toContain('- `scaleTo(replicas, { wait? })`: ')
  expect(page).toContain('- `heal({ waits? })`: ')
  expect(page).not.toContain('`context`')
  await expect(page).toMatchFileSnapshot(join(INSTALL_ROOT, 'docs/fixtures.md'))
})
