import { outageCell } from '../../../lib/base/wording/outage-text.ts'
import { listOf } from '../../../lib/base/std/list-of.ts'
import type { Measurement, Trial } from './measurements.ts'
import type { Setup } from './setups.ts'

export interface Row extends Measurement {
  readonly about: Setup
}

/** The measured setups, in the order of `setups`. */
export function rowsOf(setups: readonly Setup[], measurements: readonly Measurement[]): Row[] {
  return setups.flatMap((about) =>
    measurements.filter(({ setup }) => setup === about.name).map((one) => ({ ...one, about })),
  )
}

/** The content of `docs/reference/which-setup.md`. */
export function whichSetup(setups: readonly Setup[], measurements: readonly Measurement[]): string {
  const rows = rowsOf(setups, measurements)
  const missing = setups.filter((setup) => rows.every(({ about }) => about !== setup))
  const distinct = (pick: (row: Row) => string): string =>
    listOf([...new Set(rows.map(pick))].toSorted())
  return `# Which setup survives what

<!-- Generated: npm run which-setup -->

Each setup lost a zone twice: by a power cut, and by a partition that left the primary running with its own clients.

![How long writes stop, and how many are lost, for each setup. The table has the same figures.](which-setup.svg)

| setup | what it is | power cut: writes stop | writes lost | partition: writes stop | writes lost | result | release |
|---|---|---|---|---|---|---|---|
${rows.map(tableLine).join('\n')}
${missing.length === 0 ? '' : `\nNot measured: ${missing.map(({ name }) => `\`${name}\``).join(', ')}.\n`}
- **Writes stop** counts the [bad seconds](../concepts/verdict.md#downtime) of the clients in the other zones. If only some writes failed or were slow in those seconds, their share is in brackets.
  The **heal** brings the zone back. After the heal, the client in that zone counts too.
- **Writes lost** counts acknowledged writes, of all that were acknowledged in the trial.
- **Result** judges these trials by [the usual rules](../concepts/trials.md), and names the cause of a failure. "Survives" needs a run that tries every zone.
- **Release** is the version of zonefall that measured the row. Later releases have changed the load and how downtime is counted, so an older row can differ from your run.

Each figure is one trial, with 20 operations a second from each zone and little data. Times can differ widely between trials, because the setup's timers and those of Kubernetes add up.
The second fault may also follow a failover by seconds.
All servers and clients share one machine, so servers that start after the heal can slow the others down. A power cut can lose asynchronous writes too, but rarely does at this load.

Valkey's \`WAIT\` is no guarantee. Its failover takes about ten seconds after either fault, but over a minute [if the zone also had a DNS pod](databases.md#valkey-and-redis).

## Method

\`npm run which-setup\` measures the setups one at a time, each on a new lab with \`--quick\` and the timers of EKS. It refuses to start on a busy machine.
The databases are [the lab's builds](../lab.md) of their images.

Measured on ${distinct(({ day }) => day)}, with Kubernetes ${distinct(({ kubernetesVersion }) => kubernetesVersion)}, on ${distinct(({ machine }) => `${machine.cores} cores and ${machine.memoryGib} GiB`)}.
`
}

function tableLine({ about, powerCut, partition, release }: Row): string {
  const { name, manifests = name } = about
  const cells = [
    `[${name}](../../manifests/${manifests})`,
    about.about,
    ...[powerCut, partition].flatMap((trial) =>
      trial ? [outageCell(trial.writes), lossText(trial)] : ['–', '–'],
    ),
    resultText(partition ? [partition, powerCut] : [powerCut]),
    release,
  ]
  return `| ${cells.join(' | ')} |`
}

function lossText({ loss }: Trial): string {
  if (!loss) return 'unknown'
  const text = `${loss.lost.toLocaleString('en-US')} of ${loss.acknowledged.toLocaleString('en-US')}`
  return loss.lost === 0 ? text : `**${text}**`
}

function resultText(trials: readonly Trial[]): string {
  const failed = trials.find(({ survived }) => survived === false)
  if (failed) return failed.cause === undefined ? '✘ fail' : `✘ fail: \`${failed.cause}\``
  return trials.every(({ survived }) => survived) ? '✔ pass' : 'unknown'
}
