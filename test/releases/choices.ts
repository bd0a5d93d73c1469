import { mkdir, mkdtempDisposable, realpath, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ScenarioInfo } from '../../lib/base/model/scenario.ts'
import { messageOf } from '../../lib/base/std/message-of.ts'
import { ownModule } from '../../lib/base/std/installation.ts'
import { runCommand } from '../../lib/cli/commands/run.ts'
import { chooseScenarios, type Params } from '../../lib/runner/plan/choose-scenarios.ts'
import { collectScenarios } from '../../lib/runner/project/collect.ts'
import { openProject } from '../../lib/runner/project/project.ts'
import '../setup.ts'

// Prints what each command chooses, as JSON. A release keeps that output in choices/COMMIT.json.

const COMMANDS = [
  'run',
  'run --samples',
  'run --tier smoke',
  'run --tier nightly',
  'run --tier full',
  'run --tier nightly --samples',
  'run --tags zone',
  'run --tags zone --tier nightly',
  'run --tags zone --tier nightly --samples',
  'run cassandra',
  'run cassandra --tier nightly',
  'run cassandra/cordon',
  'run mysql/each-zone',
  'run -t Pending',
]

const OWN_FILE = `import { scenario } from ${JSON.stringify(ownModule('fixtures/index.ts'))}
scenario('usual', { title: 'a pod stays Pending', tags: ['zone'] }, async () => {})
scenario('long', { title: 'it holds', tier: 'full' }, async () => {})
`

/** The ids that a command chooses, separated by spaces, or why it is refused. */
function choiceOf(all: readonly ScenarioInfo[], line: string): string {
  const command = runCommand().action(() => undefined)
  command.parse(line.split(' ').slice(1), { from: 'user' })
  try {
    const { selected } = chooseScenarios(all, { ...command.opts<Params>(), filters: command.args })
    return selected.map(({ id }) => id).join(' ')
  } catch (error) {
    return `refused: ${messageOf(error)}`
  }
}

await using folder = await mkdtempDisposable(join(await realpath(tmpdir()), 'zonefall-choices-'))
await mkdir(join(folder.path, 'scenarios/cassandra'), { recursive: true })
await writeFile(join(folder.path, 'package.json'), '{ "type": "module" }')
await writeFile(join(folder.path, 'scenarios/cassandra/example.scenario.ts'), OWN_FILE)
process.chdir(folder.path)
await openProject({}, {})
const known = await collectScenarios()
const samples = known.filter(({ isSample }) => isSample)
const choices = COMMANDS.flatMap((line) => [
  [`${line}, in an empty project`, choiceOf(samples, line)],
  [`${line}, with own scenarios`, choiceOf(known, line)],
])
const ids = known.map(({ id }) => id).join(' ')
console.log(JSON.stringify({ ids, choices: Object.fromEntries(choices) }, null, 2))
