import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { needsTool } from '../../../base/std/testing/needs-tool.ts'
import { repositoryOf } from '../testing/repository.ts'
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

test.runIf(needsTool('helm')).for([
  ['policy/v1/PodDisruptionBudget', true],
  ['apps/v1/StatefulSet', true],
  ['batch/v1/CronJob', true],
  ['v1/Service', true],
  ['policy/v1beta1/PodDisruptionBudget', false],
  ['monitoring.coreos.com/v1/ServiceMonitor', false],
] as const)('a chart that asks for %s is told %s, as on a cluster', async ([api, answer]) => {
  const chart = repositoryOf({
    'Chart.yaml': { apiVersion: 'v2', name: 'db', version: '1.0.0' },
    'templates/asks.yaml': `has: {{ .Capabilities.APIVersions.Has "${api}" }}`,
  })
  expect(await renderChart(chart, {})).toContain(`has: ${answer}`)
})
