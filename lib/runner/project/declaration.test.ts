import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runCommand } from '../../../test/benches/run-command.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { scenarioInfoSchema } from '../../base/model/scenario.ts'
import { pastRunSchema } from '../../report/records.ts'
import { readDeclaration } from './declaration.ts'

const read = (fields: object) => readDeclaration('a.ts', 'x', { title: 'It holds.', ...fields })

test('a scenario has no tags by default, also in a stored run', () => {
  expect(read({}).options).toEqual({ tags: [] })
  const stored = { id: 'a/b/c', file: 'a', title: 't', options: {} }
  expect(scenarioInfoSchema.parse(stored).options.tags).toEqual([])
  expect(pastRunSchema.shape.selected.parse([stored])[0]?.options.tags).toEqual([])
})

test.for<[object, string]>([
  [{ tags: 'own' }, "a.ts: in the scenario x, tags must be a list, but is 'own'."],
  [{ tags: [1] }, 'tags[0] must be a string, but is 1.'],
  [{ faults: 'delete-pod' }, 'faults must be a list'],
  [{ needs: 3 }, 'needs must be an object, but is 3.'],
  [{ needs: { zones: 2.5 } }, 'needs.zones must be a whole number, but is 2.5.'],
  [{ typicalSeconds: '60' }, "typicalSeconds must be a number, but is '60'."],
  [{ env: { PORT: 9042 } }, 'env.PORT must be a string, but is 9042.'],
  [{ zoneLoss: 'yes' }, 'zoneLoss must be true or absent'],
  [{ title: 7 }, 'title must be a string'],
  [{ fault: ['delete-pod'] }, 'there is no field fault.'],
  [{ teir: 'smoke' }, 'there is no field teir.'],
  [{ typicalSecs: 1 }, 'there is no field typicalSecs.'],
  [{ needs: { zone: 3 } }, 'there is no field needs.zone.'],
  [{ needs: { capability: ['ec2'] } }, 'there is no field needs.capability.'],
])('%j is refused', ([fields, message]) => {
  expect(() => read(fields)).toThrow(message)
  expect(() => read(fields)).toThrow(PreflightError)
})

test('undefined fields, and fields of the author, are accepted', () => {
  const own = { team: 'shop', seed: 1, tags: ['a'], tag: 'b' }
  expect(read({ ...own, tier: undefined, needs: { zones: undefined } })).toEqual({
    title: 'It holds.',
    options: { tags: ['a'], needs: {} },
    notes: ['team', 'seed', 'tag'].map((field) => `a.ts: zonefall ignores the field ${field}.`),
  })
})

test.for<[string, number, string]>([
  ["'rows', { title: 'It holds.' }, async () => {}", 0, 'cassandra/own/rows'],
  ["'rows', { title: 'It holds.', need: {} }, async () => {}", 3, 'Did you mean needs?'],
  ["'It holds.', { tags: [] }, async () => {}", 3, "scenario('cordon', { title: '…', … }, …)"],
  ["'rows', { tags: [] }, async () => {}", 3, 'the scenario rows has no title.'],
  ["'rows', async () => {}", 3, 'the scenario rows has no body.'],
])(
  'list with scenario(%s) has the exit code %i',
  { timeout: 120_000 },
  async ([args, exitCode, text]) => {
    await using project = await mkdtempDisposable(join(tmpdir(), 'zonefall-declaration-'))
    const folder = join(project.path, 'scenarios/cassandra')
    await mkdir(folder, { recursive: true })
    await writeFile(join(project.path, 'zonefall.config.ts'), 'export default {}')
    await writeFile(
      join(folder, 'own.scenario.ts'),
      `import { scenario } from 'zonefall'\nscenario(${args})`,
    )
    const listed = await runCommand(['list', 'cassandra/own'], { cwd: project.path })
    expect({ exitCode: listed.code, text: listed.stdout + listed.stderr }).toEqual({
      exitCode,
      text: expect.stringContaining(text),
    })
  },
)
