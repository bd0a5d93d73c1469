import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { collectScenarios } from '../../project/collect.ts'
import { INSTALL_ROOT } from '../../../base/std/installation.ts'
import { Interrupts } from '../../supervisor/interrupts.ts'
import { selectScenarios } from '../../project/select.ts'
import { superviseRun } from '../../supervisor/supervisor.ts'
import { createReporter } from '../../../report/terminal.ts'
import { labTarget } from '../../../cluster/targets/lab.ts'

test('a StatefulSet that can never get ready: unknown, with the reason, and nothing is left', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'zonefall-never-'))
  try {
    const manifests = join(folder, 'cassandra')
    await cp(join(INSTALL_ROOT, 'manifests/cassandra'), manifests, { recursive: true })
    const file = join(manifests, '30-statefulset.yaml')
    const text = await readFile(file, 'utf8')
    const impossible = '{ name: prepare, image: "No Image" }'
    await writeFile(
      file,
      text.replace(/^( +)containers:/m, `$1initContainers: [${impossible}]\n$1containers:`),
    )

    const filters = ['cassandra/failover/placement']
    const { summary } = await superviseRun({
      // The command line would name the image, and the lab would refuse to boot without it.
      target: labTarget({ namespace: 'default', keep: false, name: 'never-ready' }),
      selected: selectScenarios(await collectScenarios(), { filters, tier: 'full', tags: [] }),
      seed: 'never-ready',
      out: join(folder, 'out'),
      interrupts: new Interrupts(),
      reporter: createReporter({ stream: process.stdout, isTTY: false }),
      options: { tier: 'full', keep: false, manifests: { cassandra: manifests }, require: [] },
    })
    expect(summary).toMatchObject({ exitCode: 2, leaks: [], undoErrors: [] })
    expect(summary.results.map(({ outcome }) => outcome)).toEqual(['unknown'])
    expect(summary.results[0]?.reason).toMatch(
      /prepare of pod cassandra-0 can't start: InvalidImageName/,
    )
  } finally {
    await rm(folder, { recursive: true })
  }
})
