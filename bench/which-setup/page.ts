import type { FaultNumbers } from '../../lib/model/fault-numbers.ts'
import type { FaultName, ScenarioInfo } from '../../lib/model/scenario.ts'
import type { RunSummary } from '../../lib/model/summary.ts'
import { lastsUntilHeal, lossText } from '../../lib/report/fault-numbers.ts'
import { formatDuration } from '../../lib/report/text.ts'

/** A way to run a database: a folder of `manifests/`, with scenarios in the folder of that name. */
export interface Setup {
  readonly name: string
  /** The images in its manifests, by name. */
  readonly images: readonly string[]
}

/** The result of one scenario in one run. */
interface Measurement {
  readonly info: ScenarioInfo
  readonly run: RunSummary
  readonly numbers: readonly FaultNumbers[]
  readonly lostZones: readonly string[]
}

const HEAD = `# Which setup survives what

Made by \`node bench/which-setup/main.ts RUN…\` from the reports of runs. Each line is the newest run of a scenario that passed. Runs with
the timers of EKS come first.

- **not served for**: from the first operation that failed until operations succeed again, in the zone with the longest such time. Each zone has
  clients with 20 operations a second. «–» means that there were no clients.
- **writes lost**: acknowledged writes that were lost, of all. The time is from the first lost write to the fault, or to the last lost
  write if that is later.

The runs shared two cores with other processes. So the figures compare setups, and promise nothing.
`

/** The faults that take whole zones. Others only close the nodes of a zone. */
const ZONE_LOSSES: readonly FaultName[] = ['zone-outage', 'two-zone-outage', 'zone-partition']

const SHORT_TIMERS = `With short timers, Kubernetes notices a lost node after 16 s. On EKS that takes 50 s, so PostgreSQL needs about 34 s more there:
CloudNativePG waits until the node is lost. Cassandra and MySQL's group replication don't wait for Kubernetes.
`

/**
 * The page that compares the setups: outages and losses for each fault, from finished runs.
 *
 * @param runs in any order; those with a planted defect are left out
 * @param known all scenarios that exist
 */
export function whichSetup(
  runs: readonly RunSummary[],
  known: readonly ScenarioInfo[],
  setups: readonly Setup[],
): string {
  const honest = runs
    .filter(({ sabotage }) => sabotage === undefined)
    .toSorted((a, b) => a.startedAt.localeCompare(b.startedAt))
  const names = new Set(setups.map(({ name }) => name))
  const breaking = known.filter(
    (one) => names.has(setupOf(one)) && (one.options.faults ?? []).length > 0,
  )
  const measured = breaking.flatMap((info) => measurementOf(info, honest) ?? [])
  const used = honest.filter((run) => measured.some((one) => one.run === run))
  const [ofZones = [], others = []] = [true, false].map((isOfZone) =>
    measured.filter(({ lostZones }) => lostZones.length > 0 === isOfZone),
  )
  const missing = breaking.filter(({ id }) => !measured.some(({ info }) => info.id === id))
  return [
    HEAD,
    '## When a zone is lost\n',
    'The times are those of clients in the other zones.\n',
    ...(used.some(hasShortTimers) ? [SHORT_TIMERS] : []),
    ...table(ofZones, used),
    '\n## Other faults\n',
    ...table(others, used),
    '\n## What the setups are\n',
    ...setups.map((setup) => `- **${setup.name}**: ${versions(setup, used)}`),
    '\n## The runs\n',
    ...(used.length === 0 ? ['None was given.'] : used.map((run, i) => `${i + 1}. ${told(run)}`)),
    ...(missing.length === 0
      ? []
      : [`\nNot measured: ${missing.map(({ id }) => `\`${id}\``).join(', ')}`]),
    '',
  ].join('\n')
}

/**
 * The newest run in which the scenario passed and measured something. Runs with EKS's own timers
 * come first.
 */
function measurementOf(info: ScenarioInfo, runs: readonly RunSummary[]): Measurement | undefined {
  const all = runs.flatMap((run) =>
    run.results
      .filter(({ id, outcome }) => id === info.id && outcome === 'pass')
      .flatMap(({ numbers = [] }): Measurement[] =>
        numbers.length === 0 ? [] : [{ info, run, numbers, lostZones: lostZonesOf(info, numbers) }],
      ),
  )
  return all.findLast(({ run }) => !hasShortTimers(run)) ?? all.at(-1)
}

/** The zones that were lost. */
function lostZonesOf(
  { options: { faults = [] } }: ScenarioInfo,
  numbers: readonly FaultNumbers[],
): string[] {
  if (!faults.some((name) => ZONE_LOSSES.includes(name))) return []
  return numbers
    .flatMap(({ picture }) => picture?.lanes ?? [])
    .filter(({ fault, subject }) => fault !== undefined && subject.startsWith('zone/'))
    .flatMap(({ subject }) => subject.split(', '))
    .map((subject) => subject.slice('zone/'.length))
}

function table(measured: readonly Measurement[], used: readonly RunSummary[]): string[] {
  const sorted = measured.toSorted((a, b) => faultOf(a.info).localeCompare(faultOf(b.info)))
  return [
    row(['fault', 'setup', 'result', 'not served for', 'writes lost', 'run']),
    row(['---', '---', '---', '---', '---', '---']),
    ...sorted.map(({ info, run, numbers, lostZones }) =>
      row([
        `\`${faultOf(info)}\``,
        setupOf(info),
        info.title,
        outageText(numbers, lostZones),
        lossOf(numbers),
        String(used.indexOf(run) + 1),
      ]),
    ),
  ]
}

/** The longest outage in a zone that is not lost, or in any zone if all are lost. */
function outageText(numbers: readonly FaultNumbers[], lostZones: readonly string[]): string {
  const all = numbers.flatMap(({ zones }) => zones)
  const left = all.filter(({ zone }) => !lostZones.includes(zone))
  const zones = left.length > 0 ? left : all
  if (zones.length === 0) return '–'
  const notBack = zones.filter(({ rtoMs }) => rtoMs === undefined).map(({ zone }) => zone)
  if (notBack.length > 0) return `not served again in ${[...new Set(notBack)].join(', ')}`
  if (
    lostZones.length > 0 &&
    numbers.some((one) => zones.some((zone) => lastsUntilHeal(one, zone)))
  ) {
    return 'until the zone is back'
  }
  const longestMs = Math.max(...zones.map(({ rtoMs = 0 }) => rtoMs))
  return longestMs === 0 ? '0 s' : formatDuration(longestMs)
}

/** A checker judges a whole history, so all faults share one result. */
function lossOf(numbers: readonly FaultNumbers[]): string {
  const last = numbers.findLast(({ rpo }) => rpo !== undefined)?.rpo
  return last === undefined ? '–' : lossText(last).replace(/^lost /, '')
}

/** Whether Kubernetes' timers were shorter than those of EKS. */
function hasShortTimers({ target }: RunSummary): boolean {
  return target.differences.some((text) => text.includes('--timers short'))
}

function told(run: RunSummary): string {
  const { runId, startedAt, seed, target, machine } = run
  const where =
    machine === undefined
      ? 'machine not recorded'
      : `${machine.cores} cores, ${machine.memoryGib} GiB, ${machine.system}, load average ${machine.load}`
  const timers = hasShortTimers(run) ? 'short timers' : 'timers of EKS'
  return `${runId}: ${startedAt.slice(0, 10)}, on ${target.kind} with Kubernetes ${target.kubernetesVersion}, ${timers}; ${where}; seed \`${seed}\``
}

/** A setup's images, with the programs that the runs really used for them. */
function versions({ images }: Setup, runs: readonly RunSummary[]): string {
  const behind = images.map((image) => {
    const names = [image, `docker.io/library/${image}`]
    const said = new Set(
      runs.flatMap(({ target }) =>
        target.images.filter(({ name }) => names.includes(name)).map((one) => one.standsBehind),
      ),
    )
    return said.size === 0 ? `\`${image}\`` : `\`${image}\` (${[...said].join('; ')})`
  })
  return behind.join(', ') || 'no image'
}

function faultOf({ options }: ScenarioInfo): string {
  return (options.faults ?? []).join(' + ')
}

function setupOf({ id }: ScenarioInfo): string {
  return id.split('/')[0] ?? ''
}

function row(cells: readonly string[]): string {
  return `| ${cells.map((cell) => cell.replaceAll('|', String.raw`\|`)).join(' | ')} |`
}
