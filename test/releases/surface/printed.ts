import { cp, mkdtempDisposable, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { z } from 'zod'
import { $ } from 'zx'
import type { TestApiServer } from '../../../lib/cluster/kube/testing/api-server.ts'
import { until } from '../../../lib/base/std/poll.ts'
import { elementsOf, fieldsOf } from './shapes.ts'

const listSchema = z.array(
  z.object({ id: z.string(), title: z.string(), options: z.object({ tags: z.array(z.string()) }) }),
)

/** Runs a command of a checkout, and returns its output. A release that lacks the command prints nothing. */
export async function zonefall(
  root: string,
  cwd: string,
  args: readonly string[],
): Promise<string> {
  const env = { ...process.env, ZONEFALL_LAB: 'never-up' }
  const run = $({ nothrow: true, quiet: true, timeout: '3m', cwd, env })
  return (await run`${process.execPath} ${join(root, 'lib/cli/main.ts')} ${args}`).stdout
}

/**
 * The scenarios, the tags, and the shapes of JSON, SARIF and JUnit, from the commands that need no cluster.
 *
 * @param recorded folder with the runs `finished` and `killed`
 */
export async function printedOffline(root: string, recorded: string): Promise<string[]> {
  await using temp = await mkdtempDisposable(join(tmpdir(), 'zonefall-surface-'))
  await cp(recorded, temp.path, { recursive: true })
  await cp(join(import.meta.dirname, 'surveyed.yaml'), join(temp.path, 'surveyed.yaml'))
  const out = ['--out', temp.path]
  const written = (file: string): Promise<string> =>
    readFile(join(temp.path, file), 'utf8').catch(() => '')
  const lines = await jsonOf(root, temp.path, {
    list: ['list'],
    plan: ['plan', '--tier', 'smoke'],
    report: ['report', 'finished', ...out],
    against: ['report', 'killed', '--against', 'finished', ...out],
    'survey-files': [
      'survey',
      '-f',
      'surveyed.yaml',
      '--sarif',
      'survey.sarif',
      '--junit',
      'survey.xml',
    ],
  })
  lines.push(...fieldsOf(JSON.parse((await written('survey.sarif')) || 'null'), 'sarif '))
  lines.push(...elementsOf(await written('survey.xml'), 'junit survey '))
  lines.push(...(await jsonOf(root, temp.path, { cleanup: ['cleanup', ...out] })))
  for (const run of ['finished', 'killed']) {
    // `report` writes the reports of a run that has none.
    await rm(join(temp.path, run, 'report.json'), { force: true })
    await zonefall(root, temp.path, ['report', run, ...out])
    lines.push(...elementsOf(await written(`${run}/junit.xml`), 'junit run '))
  }
  return lines
}

/** Whether a line of the surface is one that only `printedOnCluster` finds. */
export const needsCluster = (line: string): boolean => /^json (doctor|survey) /.test(line)

/** The JSON fields of the commands that ask a cluster. */
export async function printedOnCluster(root: string, api: TestApiServer): Promise<string[]> {
  await using temp = await mkdtempDisposable(join(tmpdir(), 'zonefall-surface-'))
  await addDatabase(api)
  const cluster = ['--kubeconfig', api.kubeconfig, '--context', api.context]
  return await jsonOf(root, temp.path, {
    doctor: ['doctor', '--target', 'kubeconfig', ...cluster],
    survey: ['survey', ...cluster],
  })
}

async function jsonOf(
  root: string,
  cwd: string,
  calls: Readonly<Record<string, readonly string[]>>,
): Promise<string[]> {
  const lines: string[] = []
  for (const [name, args] of Object.entries(calls)) {
    const json: unknown = JSON.parse((await zonefall(root, cwd, [...args, '--json'])) || 'null')
    const scenarios = name === 'list' ? listSchema.parse(json) : []
    lines.push(
      ...fieldsOf(json, `json ${name} `),
      ...scenarios.flatMap(({ id, title, options }) => [
        `scenario ${id}`,
        `title ${id} ${title}`,
        ...options.tags.map((tag) => `tag ${tag}`),
      ]),
    )
  }
  return lines
}

/** Gives `survey` something to say. */
async function addDatabase({ cluster }: TestApiServer): Promise<void> {
  const labels = { app: 'db' }
  const template = {
    metadata: { labels },
    spec: { nodeName: 'node-a', containers: [{ name: 'db', image: 'db' }] },
  }
  const spec = { serviceName: 'db', replicas: 1, selector: { matchLabels: labels }, template }
  const namespace = 'default'
  await cluster.apps.createNamespacedStatefulSet({
    namespace,
    body: { metadata: { name: 'db' }, spec },
  })
  await until(
    { what: 'the pod of the database', budget: 'stateVisible' },
    async () => (await cluster.core.listNamespacedPod({ namespace })).items.length > 0 || 'no pod',
  )
}
