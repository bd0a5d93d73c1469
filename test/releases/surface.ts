import { cp, mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Command } from 'commander'
import { z } from 'zod'
import { $ } from 'zx'
import type { TestApiServer } from '../../lib/kube/testing/api-server.ts'
import { until } from '../../lib/std/poll.ts'

/** Has a folder of recorded runs for each release. */
export const RELEASED = join(import.meta.dirname, 'released')
/** All lines of `surfaceOf` of all releases. */
export const SURFACE_FILE = join(RELEASED, 'surface.txt')

const listSchema = z.array(
  z.object({ id: z.string(), options: z.object({ tags: z.array(z.string()) }) }),
)

/**
 * What a checkout offers to people and programs, one line each: commands, flags, settings,
 * variables, scenarios, tags and JSON fields. It runs the checkout's own code.
 *
 * @param recorded folder with the runs `finished` and `killed`
 */
export async function surfaceOf(
  root: string,
  api: TestApiServer,
  recorded: string,
): Promise<string[]> {
  await using temp = await mkdtempDisposable(join(tmpdir(), 'zonefall-surface-'))
  await cp(recorded, temp.path, { recursive: true })
  await addDatabase(api)
  const cluster = ['--kubeconfig', api.kubeconfig, '--context', api.context]
  const calls = {
    list: ['list'],
    plan: ['plan', '--tier', 'smoke'],
    doctor: ['doctor', '--target', 'kubeconfig', ...cluster],
    survey: ['survey', ...cluster],
    report: ['report', 'finished', '--out', temp.path],
    against: ['report', 'killed', '--against', 'finished', '--out', temp.path],
    cleanup: ['cleanup', '--out', temp.path],
  }
  const run = $({
    nothrow: true,
    quiet: true,
    cwd: temp.path,
    env: { ...process.env, ZONEFALL_LAB: 'never-up' },
  })
  const printed = Object.entries(calls).map(async ([name, args]) => {
    const { stdout } =
      await run`${process.execPath} ${join(root, 'lib/cli/main.ts')} ${args} --json`
    const json: unknown = stdout === '' ? null : JSON.parse(stdout)
    const scenarios = name === 'list' ? listSchema.parse(json) : []
    return [
      ...fieldsOf(json, `json ${name} `),
      ...scenarios.flatMap(({ id, options }) => [
        `scenario ${id}`,
        ...options.tags.map((tag) => `tag ${tag}`),
      ]),
    ]
  })
  return [...new Set((await Promise.all([...printed, declared(root), labCommands(root)])).flat())]
}

async function declared(root: string): Promise<string[]> {
  const load = async <T>(file: string, name: string, schema: z.ZodType<T>): Promise<T> =>
    schema.parse(Reflect.get(await import(join(root, 'lib', file)), name))
  const makeProgram = await load('cli/program.ts', 'makeProgram', z.custom<() => Command>())
  const settings = await load('config/settings.ts', 'settingsSchema', z.custom<z.ZodType>())
  const summary = await load('model/summary.ts', 'summarySchema', z.custom<z.ZodType>().optional())
  const variables = await load('config/environment.ts', 'VARIABLES', z.looseObject({}))
  return [
    ...commandsOf(makeProgram(), 'command'),
    ...propertiesOf(z.toJSONSchema(settings, { unrepresentable: 'any' }), 'setting '),
    ...(summary
      ? propertiesOf(z.toJSONSchema(summary, { unrepresentable: 'any' }), 'json report ')
      : []),
    ...Object.keys(variables).map((name) => `variable ${name}`),
  ]
}

function commandsOf({ options, commands }: Command, path: string): string[] {
  return [
    path,
    ...options.map(({ long }) => `${path} ${long}`),
    ...commands.flatMap((command) => commandsOf(command, `${path} ${command.name()}`)),
  ]
}

/** The lab can be reached only by its command line. */
async function labCommands(root: string, words: readonly string[] = []): Promise<string[]> {
  const { stdout } = await $`${process.execPath} ${join(root, 'lab/cli/main.ts')} ${words} --help`
  const listed = (title: string): string[] =>
    stdout
      .split('\n\n')
      .find((section) => section.startsWith(title))
      ?.match(/(?<=^ {2})[a-z-][a-z\d-]{1,}(?= )/gm) ?? []
  const path = ['command lab', ...words].join(' ')
  const below = listed('Commands:')
    .filter((name) => name !== 'help')
    .map((name) => labCommands(root, [...words, name]))
  return [
    path,
    ...listed('Options:').map((flag) => `${path} ${flag}`),
    ...(await Promise.all(below)).flat(),
  ]
}

/** The paths of all fields in a JSON value, as jq writes them. Keys that are data are left out. */
function fieldsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldsOf(item, `${path}[]`))
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value)
    .filter(([key]) => /^[a-z]\w*$/.test(key))
    .flatMap(([key, item]) => [`${path}.${key}`, ...fieldsOf(item, `${path}.${key}`)])
}

/** The same for a JSON schema, with the words that a field may have. */
function propertiesOf(schema: z.core.JSONSchema._JSONSchema, path: string): string[] {
  if (typeof schema === 'boolean') return []
  return [
    ...(schema.enum ?? []).map((word) => `${path} = ${word}`),
    ...[schema.items ?? [], schema.additionalProperties ?? []]
      .flat()
      .flatMap((item) => propertiesOf(item, `${path}[]`)),
    ...Object.entries(schema.properties ?? {}).flatMap(([key, item]) => [
      `${path}.${key}`,
      ...propertiesOf(item, `${path}.${key}`),
    ]),
  ]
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
