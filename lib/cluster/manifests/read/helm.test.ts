import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { renderChart } from './helm.ts'

test.for([
  ['exit 1', 2],
  ['kill $$', 1],
] as const)('a helm that ends with %j is run %i times', async ([end, runs]) => {
  const folder = mkdtempSync(join(tmpdir(), 'zonefall-helm-'))
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(folder, { recursive: true })
  })
  writeFileSync(join(folder, 'helm'), `#!/bin/sh\necho >> "$0.runs"\n${end}`, { mode: 0o755 })
  vi.stubEnv('PATH', folder)
  await expect(renderChart(folder, { name: 'db' })).rejects.toThrow("helm can't render")
  expect(readFileSync(join(folder, 'helm.runs'), 'utf8')).toHaveLength(runs)
})
