import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { checksPage } from './checks-page.ts'

test('docs/checks.md has every check', async () => {
  await expect(checksPage(INSTALL_ROOT)).toMatchFileSnapshot(join(INSTALL_ROOT, 'docs/checks.md'))
})

test('every check that a scenario makes is on the page', () => {
  const page = checksPage(INSTALL_ROOT)
  const used = globSync('scenarios/**/*.ts', { cwd: INSTALL_ROOT }).flatMap((file) =>
    [...readFileSync(join(INSTALL_ROOT, file), 'utf8').matchAll(/\)\s*\.(to[A-Z]\w*)\(/g)].map(
      ([, name]) => `\`${name}(`,
    ),
  )
  expect(used.length).toBeGreaterThan(100)
  expect([...new Set(used)].filter((name) => !page.includes(name))).toEqual([])
})

test('a check has its options with their comments', () => {
  const page = checksPage(INSTALL_ROOT)
  expect(page).toContain('- `toBeHeld({ holdSeconds? })`: ')
  expect(page).toContain('  - `holdSeconds?`: The time for which the pod is watched; default 30 s.')
  // The types of these are written in the method, or have another name in another file.
  expect(page).toMatch(/`toHaveBeenRefusedIn\(zones, \{ phase, maxRatio\?, of\?, fault\? \}\)`/)
  expect(page).toMatch(/`toReturn\(\{ .*sameHostId\?.* \}\)`/)
  expect(page).not.toMatch(/\boptions\)`/)
})
