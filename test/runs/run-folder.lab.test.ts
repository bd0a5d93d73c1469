import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startThreeZoneApiServer } from '../../lib/cluster/kube/testing/api-server.ts'
import { filesBelow } from '../../lib/runner/results/files-below.ts'
import { Supervision } from '../benches/supervision.ts'

test("no file in a run's folder has a secret, whichever process has read it", async () => {
  await using api = await startThreeZoneApiServer()
  await using supervision = await Supervision.open(api, 'secrets')
  const { core, apps } = api.cluster
  const namespace = 'team-0'
  const metadata = { name: 'exporter', labels: { app: 'exporter' } }
  const env = [{ name: 'MYSQL_PASSWORD', value: 'canary-of-a-pod' }]
  const template = { metadata, spec: { containers: [{ name: 'e', image: 'exporter:1', env }] } }
  await core.createNamespace({ body: { metadata: { name: namespace } } })
  await core.createNamespacedConfigMap({
    namespace,
    body: { metadata, data: { 'my.cnf': '[client]\npassword=canary-of-a-file\n' } },
  })
  await apps.createNamespacedDeployment({
    namespace,
    body: { metadata, spec: { replicas: 0, selector: { matchLabels: metadata.labels }, template } },
  })
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('PGPASSWORD', 'canary-of-pg')
  vi.stubEnv('MYSQL_PWD', 'canary-of-mysql')

  const run = supervision.start(['secrets/printed'])
  expect({ code: await run.ended, output: run.output() }).toMatchObject({ code: 1 })
  const dir = join(supervision.out, 'latest')
  const read = (file: string): Promise<string> => readFile(join(dir, file), 'utf8')
  const leaking: string[] = []
  for (const file of await filesBelow(dir, dir)) {
    if ((await read(file)).includes('canary-of')) leaking.push(file)
  }
  expect(JSON.parse(await read('run.json')).zonefallVersion).toMatch(/^\d+\.\d+\.\d+/)
  expect(leaking).toEqual([])
  expect(run.output()).not.toContain('canary-of')
  expect(await read('logs/vitest.log')).toContain('written [redacted]')
  expect(await read('results.ndjson')).toContain('printed [redacted] [redacted]')
})
