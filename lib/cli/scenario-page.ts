import { readFileSync } from 'node:fs'
import { TIERS } from '../base/model/choices.ts'
import { fileStem } from '../runner/project/collect.ts'
import { projectRoot } from '../runner/config/root.ts'
import { scenarioPath } from '../runner/project/scenario-files.ts'
import type { ScenarioInfo } from '../base/model/scenario.ts'
import { CAPABILITIES, type Capability } from '../base/model/target.ts'
import { CAPABILITIES_OF } from '../runner/plan/runs-where.ts'
import { setupOfId } from '../base/model/run-time.ts'

/** Explains each capability to somebody who chooses scenarios. */
const MEANINGS: Readonly<Record<Capability, string>> = {
  exec: 'run commands in pods',
  outage: 'take down all nodes of a zone: through EC2, or with a privileged pod on each node',
  ec2: 'stop, start and replace EC2 instances, and detach volumes',
  nacl: 'change network ACLs',
  capacity: 'make launches in a zone fail for lack of capacity',
  'commit-log-sync': 'set `CASSANDRA_COMMITLOG_SYNC` in the database image',
  legacy: 'use a Cassandra on EC2 instances outside the cluster',
  'launch-legacy': 'launch that Cassandra for the run, and break it',
  'cloudnative-pg': 'have CloudNativePG run PostgreSQL',
  snapshots: 'make snapshots of volumes, and volumes of those',
}

/** The comment right after a scenario file's imports, as one paragraph; undefined if there is none. */
export function describedAs(source: string): string | undefined {
  const [, comment] = /^(?:import [^;]*?from '[^']+'\n)+\n\/\*\*(.*?)\*\//s.exec(source) ?? []
  return comment
    ?.split('\n')
    .map((line) => line.replace(/^ *\*? */, '').trim())
    .join(' ')
    .trim()
}

/** `scenarios/README.md`, from the scenarios and the comments at the heads of their files. */
export function scenarioPage(all: readonly ScenarioInfo[]): string {
  const scenarios = all.filter(({ options }) => !options.eachZone)
  const zoneTests = new Set(all.filter(({ options }) => options.eachZone).map(({ file }) => file))
  const files = Map.groupBy(scenarios.toSorted(bySystem), ({ file }) => file)
  const perTier = TIERS.map(
    (tier) => `${scenarios.filter((info) => tierOf(info) === tier).length} \`${tier}\``,
  )
  return `${[
    '# Scenarios',
    '<!-- Generated: npx zonefall list --markdown -->',
    `${scenarios.length} scenarios in ${files.size} files: ${perTier.join(', ')}. A tier includes the ones before it.`,
    '    npx zonefall run cassandra/process     # the scenarios of one file\n' +
      '    npx zonefall run --tier nightly        # all but the longest',
    'Times are typical for the lab, without its boot. Each scenario needs some of these capabilities:',
    capabilityTable(),
    ...[...files].flatMap(([file, ofFile]) => fileSection(file, ofFile)),
    ...(zoneTests.size === 0 ? [] : zoneTestSection([...zoneTests])),
  ].join('\n\n')}\n`
}

function zoneTestSection(files: readonly string[]): string[] {
  return [
    '## The test of each zone',
    'These files run [the same trials](../docs/concepts/trials.md) as `run --manifests`. No tier includes them, so name the file.',
    files.map((file) => `[${fileStem(file)}](../${file})`).join(' · '),
  ]
}

function capabilityTable(): string {
  const where = (capability: Capability): string => {
    if (CAPABILITIES_OF.kubeconfig.includes(capability)) return 'any cluster'
    if (CAPABILITIES_OF.eks.includes(capability)) return 'lab, EKS'
    return WHERE[capability] ?? 'lab'
  }
  const rows = CAPABILITIES.map((name) => `| \`${name}\` | ${MEANINGS[name]} | ${where(name)} |`)
  return ['| capability | the run can | available on |', '|---|---|---|', ...rows].join('\n')
}

/** Capabilities that other clusters have only with something that the user adds. */
const WHERE: Readonly<Partial<Record<Capability, string>>> = {
  legacy:
    'lab, EKS with [a ring of yours](../docs/guides/migrate-from-ec2.md#rehearse-with-scenarios)',
  'cloudnative-pg':
    'lab, any cluster with [the operator](../docs/reference/databases.md#cloudnativepg)',
}

function fileSection(file: string, scenarios: readonly ScenarioInfo[]): string[] {
  const description = describedAs(readFileSync(scenarioPath(projectRoot(), file), 'utf8'))
  return [
    `## [${fileStem(file)}](../${file})`,
    ...(description === undefined ? [] : [description]),
    scenarios.map(listItem).join('\n'),
  ]
}

/** The name and the title, and below them the scenario's declaration. */
function listItem(info: ScenarioInfo): string {
  const { faults = [], needs = {}, typicalSeconds } = info.options
  const { zones, nodesPerZone, capabilities = [] } = needs
  const code = (words: readonly string[]): string => words.map((word) => `\`${word}\``).join(', ')
  const facts = [
    `\`${tierOf(info)}\``,
    ...(typicalSeconds === undefined ? [] : [`${typicalSeconds} s`]),
    ...(zones === undefined ? [] : [`${zones} zones`]),
    ...(nodesPerZone === undefined ? [] : [`${nodesPerZone} nodes in each zone`]),
    ...(capabilities.length === 0 ? [] : [`needs ${code(capabilities)}`]),
    faults.length === 0 ? 'no fault' : `faults: ${code(faults)}`,
    ...(info.options.onlyAsked ? ['runs only by its full id'] : []),
  ]
  const name = info.id.slice(fileStem(info.file).length + 1)
  return `- **${name}**: ${info.title}<br>${facts.join(' · ')}`
}

/** Puts `cassandra/…` before `cassandra-migrated/…`, and keeps the order within each. */
const bySystem = (a: ScenarioInfo, b: ScenarioInfo): number => {
  const [first = '', second = ''] = [a, b].map(({ id }) => setupOfId(id))
  return Number(first > second) - Number(first < second)
}

const tierOf = ({ options }: ScenarioInfo): string => options.tier ?? 'nightly'
