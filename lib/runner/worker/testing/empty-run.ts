import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { z } from 'zod'
import { kubeconfigFor } from '../../../cluster/kube/testing/api-server.ts'
import { createRun, type Run } from '../../run/run.ts'

/** A run of scenarios that change nothing, so its cluster needs no objects. */
export async function emptyRun(selected: Run['selected']): Promise<Run> {
  const out = await mkdtemp(join(tmpdir(), 'zonefall-empty-run-'))
  const server = createServer((_, response) => response.writeHead(404).end()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = z.object({ port: z.number() }).parse(server.address())
  const kubeconfig = join(out, 'kubeconfig')
  await writeFile(kubeconfig, kubeconfigFor(`https://127.0.0.1:${port}`, 'lab'))
  const lists = { zones: [], capabilities: [], images: [], differences: [] }
  const run = await createRun(join(out, 'run'), {
    format: 2,
    runId: '20260101-000000-k3f9',
    startedAt: '2026-01-01T00:00:00.000Z',
    startedAtEpochMs: Date.now(),
    seed: 's',
    target: {
      kind: 'lab',
      kubeconfig,
      context: 'lab',
      namespace: 'default',
      kubernetesVersion: 'v1',
      ...lists,
    },
    options: { tier: 'full', keep: false, manifests: {}, require: [] },
    selected: [...selected],
    supervisor: { pid: 1, startTicks: '0', bootId: '' },
    clusterUid: '',
    lockKey: '',
    before: {},
  })
  onTestFinished(async () => {
    run.close()
    server.close()
    await rm(out, { recursive: true })
  })
  return run
}
