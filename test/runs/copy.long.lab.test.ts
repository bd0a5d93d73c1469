import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { $ } from 'zx'
import type { RunSummary } from '../../lib/base/model/summary.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { recordedObjects, serveObjects } from '../../lib/discovery/copy/testing/recorded-cluster.ts'

/** Somebody once ran this on the original. It fails on a copy, which lacks the table. */
const OLD_JOB = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'add-index', namespace: 'shop' },
  spec: {
    backoffLimit: 1,
    template: {
      spec: {
        restartPolicy: 'Never',
        containers: [
          {
            name: 'psql',
            image: 'ghcr.io/zalando/spilo-17:4.0-p2',
            command: [
              '/usr/lib/postgresql/17/bin/psql',
              '-h',
              'patroni',
              '-c',
              'CREATE INDEX ON orders (id)',
            ],
          },
        ],
      },
    },
  },
  status: { succeeded: 1 },
}

test(
  'the copy of a recorded Patroni survives without its old Job',
  { timeout: 25 * 60_000 },
  async () => {
    await using source = await serveObjects([...recordedObjects(), OLD_JOB])
    await using project = await mkdtempDisposable(join(tmpdir(), 'zonefall-copy-'))
    const args = [
      '--copy-of',
      'shop/patroni',
      '--context',
      'prod',
      '--kubeconfig',
      source.kubeconfig,
      '-f',
      join(INSTALL_ROOT, 'manifests/patroni-sync/20-access.yaml'),
    ]
    const { stdout } = await $({
      cwd: project.path,
      env: { ZONEFALL_LAB: 'copy-test', ...process.env, ZONEFALL_LAB_IMAGES: 'own' },
      nothrow: true,
    })`${process.execPath} ${join(INSTALL_ROOT, 'lib/cli/main.ts')} run ${args} --quick --timers short --json --out ${join(INSTALL_ROOT, 'reports/copy')}`
    const summary: RunSummary = JSON.parse(stdout)
    expect(summary).toMatchObject({
      zoneLoss: [{ survives: true, headline: expect.stringContaining('Job add-index') }],
      leaks: [],
      undoErrors: [],
    })
    expect(summary.verdictText).toMatch(/^Your copy of the \w+ shop\/patroni /)
    expect(summary.verdictText).toContain('newly started')
    expect(source.requests.filter((one) => !one.startsWith('GET '))).toEqual([])
  },
)
