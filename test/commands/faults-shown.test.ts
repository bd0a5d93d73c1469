import { expect, test, vi } from 'vitest'
import { TIERS } from '../../lib/base/model/choices.ts'
import { collectScenarios } from '../../lib/runner/project/collect.ts'
import { consentManifest, readConsent } from '../../lib/runner/preflight/consent.ts'
import { FAULT_NAMES } from '../../lib/base/model/scenario.ts'
import { planOf } from '../benches/plan-of.ts'
import { runCommand } from '../benches/run-command.ts'

/**
 * The texts and data about faults that people and programs read. `npx vitest run
 * test/commands/faults-shown.test.ts -u` updates them after an intended change.
 */

test('zonefall list --json says which faults a scenario injects', async () => {
  const { stdout } = await runCommand(['list', 'cassandra/two-zones-batch', '--json'])
  expect(stdout.replaceAll(/^ *"line": .*\n/gm, '')).toMatchSnapshot()
})

test('zonefall plan --json of each tier names faults and their calls without a cluster', async () => {
  vi.stubEnv('ZONEFALL_LAB', 'never-up')
  const known = await collectScenarios()
  for (const tier of TIERS) {
    const plan = await planOf(known, { target: 'lab', filters: [], tier })
    const faults = plan.faults.map(({ fault, text, hits }) => {
      const kinds = new Set(hits.map(({ kind }) => kind))
      return `${fault} ${text} (${[...kinds].join() || 'no names yet'})`
    })
    const calls = plan.calls.flatMap(({ api, call, because }) => {
      const causes = because.filter((cause) => FAULT_NAMES.some((name) => name === cause))
      return causes.length === 0 ? [] : `${api} ${call}: ${causes.toSorted().join(' ')}`
    })
    expect([...faults.toSorted(), ...calls.toSorted()].join('\n')).toMatchSnapshot(tier)
  }
})

test('a consent allows faults by the names that it always had', () => {
  const data = { clusterUid: 'uid', nodeGroups: '*', faults: '*' }
  const consent = readConsent({ data }, 'uid', 'staging')
  expect(consent).toMatchSnapshot()
  if ('todo' in consent) throw new Error(consent.text)
  expect(consentManifest(consent)).toContain('    two-zone-outage\n')
})
