import { execFileSync } from 'node:child_process'
import { Command } from 'commander'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ended, turn } from '../../test/benches/zone-trials.ts'
import type { ScenarioResult } from '../base/model/scenario.ts'
import { withRepeat } from '../runner/results/repeat-command.ts'
import { commandLineOf } from './command-line.ts'
import { runCommand } from './commands/run.ts'
import { addKubectlFlags } from './kubectl-flags.ts'

const TRIAL = ended('outage-1', 'fail')
const OWN = { ...TRIAL, id: 'orders/slo/writes' }

/** The arguments that a shell makes of the command that repeats this result. */
function repeated(result: ScenarioResult, args: readonly string[]): string[] | undefined {
  const repeat = repeatOf(result, args)
  if (repeat === undefined) return undefined
  const script = `npx() { printf '%s\\n' "$@"; }; ${repeat}`
  return execFileSync('sh', ['-c', script], { encoding: 'utf8' }).trimEnd().split('\n').slice(2)
}

function repeatOf(result: ScenarioResult, args: readonly string[]): string | undefined {
  const command = runCommand().action(() => undefined)
  const program = new Command().addCommand(command)
  addKubectlFlags(program)
  program.parse(['run', ...args], { from: 'user' })
  const options = {
    tier: 'full' as const,
    keep: false,
    manifests: {},
    require: [],
    holdMs: command.getOptionValue('hold'),
    commandLine: commandLineOf(command),
  }
  return withRepeat(result, { options, seed: 'k3f9', selected: [turn('outage-1')] }).repeat
}

test('the settings of variables are repeated, but neither the account nor a secret', () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('ZONEFALL_NAMESPACE', 'zonefall-runs')
  vi.stubEnv('ZONEFALL_NODE_GROUPS', 'a b')
  vi.stubEnv('ZONEFALL_ACCOUNT', '123456789012')
  vi.stubEnv('ZONEFALL_PASSWORD', 'only-mine')
  expect(repeatOf(OWN, [])).toBe(
    `ZONEFALL_NODE_GROUPS='a b' ZONEFALL_NAMESPACE=zonefall-runs npx zonefall run ${OWN.id} --seed k3f9`,
  )
})

test('a scenario is repeated alone, on the same target and within the same limits', () => {
  const kept = ['-f', "my $db's chart", '--target', 'eks', '-n', 'shop', '--max-blast-radius', '2']
  const args = [
    'orders',
    '--tags=slo',
    '--shard',
    '1/3',
    '--quick',
    '--seed',
    'old',
    '--keep',
    '-o',
    'json',
    ...kept,
  ]
  expect(repeated(OWN, args)).toEqual([OWN.id, ...kept, '--seed', 'k3f9'])
})

test('a scenario with faults is repeated with its hold', () => {
  const held = repeated({ ...OWN, faults: ['cordon-zone'] }, ['--hold', '2m'])
  expect(held).toEqual([OWN.id, '--hold', '120s', '--seed', 'k3f9'])
  expect(repeated(OWN, ['--hold', '2m'])).not.toContain('--hold')
})

test('a trial is repeated with the trials before it', () => {
  expect(
    repeated(TRIAL, ['--manifests=./db', '--quick', 'each-zone', '--hold', '90s'])?.join(' '),
  ).toBe('each-zone --quick --hold 90s -f ./db --seed k3f9')
})

test.for<Partial<ScenarioResult>>([
  { outcome: 'pass' },
  { outcome: 'unknown', isStopped: true },
  { outcome: 'unknown', errorClass: 'NoResult' },
])('a result with %j has no command', (change) => {
  expect(repeated({ ...OWN, ...change }, [])).toBeUndefined()
})
