import { resolve } from 'node:path'
import { Command, Option } from 'commander'
import { collectScenarios } from '../runner/project/collect.ts'
import { Interrupts } from '../runner/supervisor/interrupts.ts'
import { superviseRun } from '../runner/supervisor/supervisor.ts'
import { TIERS } from '../base/model/scenario.ts'
import { createReporter } from '../report/terminal.ts'
import { toReportJson } from '../report/json.ts'
import { redactData } from '../base/std/redact.ts'
import { refuseUnfitHost } from '../cluster/targets/lab-host.ts'
import { chartAdvice, type ChartFlags } from './chart-advice.ts'
import { evidentAnswers, reportAnswers } from './answer-at-once.ts'
import { checkManifests, checkSabotage, nameManifests } from '../runner/plan/check-options.ts'
import type { RunRequest } from '../runner/plan/choose-run.ts'
import { TARGETS, TIMERS } from '../runner/project/choose-target.ts'
import {
  amount,
  count,
  DEFAULT_OUT,
  duration,
  existingOption,
  holdTime,
  list,
  namedPath,
  namespaceName,
  oneOf,
  shard,
} from './options.ts'
import { type CostLimit, planRun } from '../runner/plan/plan-run.ts'
import type { SuperviseOptions } from '../runner/supervisor/supervise-options.ts'

interface RunFlags extends Omit<RunRequest, 'filters'>, CostLimit, ChartFlags {
  readonly verbose?: boolean
  readonly json?: boolean
}

/** `zonefall run`. */
export function runCommand(): Command {
  return zoneTestOptions(costOptions(targetOptions(new Command('run'))))
    .description('run scenarios on a target, undo everything, and report')
    .argument('[filter...]', 'scenarios or files: the beginning or any part of an id')
    .addOption(tierOption())
    .option('--tags <tags>', 'only scenarios with one of these tags: a,b', list)
    .option(
      '--require <tags>',
      'count skipped scenarios with one of these tags as unknown: a,b',
      list,
    )
    .option('--shard <index/count>', 'run one of several parts that take about as long: 1/3', shard)
    .option(
      '--resume [run]',
      "run the scenarios that an interrupted run didn't finish, and report both (default: the newest run)",
    )
    .option('--seed <seed>', 'repeat the random choices of another run')
    .option('--namespace <name>', 'namespace to deploy into', namespaceName)
    .option('--out <folder>', "folder for the runs' folders", DEFAULT_OUT)
    .option(
      '--keep',
      'keep the lab and what was deployed, so that you can look at it; faults are healed',
      false,
    )
    .option('--fresh', 'redeploy the database for each scenario file')
    .option(
      '--manifests <path>',
      'your own database: a file, folder or Helm chart, or - for stdin; may be repeated; NAME=PATH uses them instead of manifests/NAME',
      namedPath,
    )
    .addOption(existingOption())
    .addOption(
      new Option(
        '--timers <which>',
        "Kubernetes' timers on the lab: eks (as on EKS), short (shortened where flags allow it)",
      ).argParser(oneOf(TIMERS)),
    )
    .option(
      '--unkind',
      'make the lab imitate what is slow on EKS: late faults, throttling, image pulls, graceful node shutdown',
    )
    .option('--time-limit <time>', 'stop, undo and report after this long: 90s, 20m, 2h', duration)
    .option(
      '--parallel <files>',
      'run up to this many scenario files in parallel, if their faults touch only their own pods (default: 2 if the nodes and, on the lab, the processors have room, otherwise 1)',
      count,
    )
    .option('--verbose', 'print every step')
    .option('--json', 'print the report as JSON on stdout, progress on stderr')
    .addHelpText(
      'after',
      `
Examples:
  npx zonefall run --manifests ./my-db              does my database survive the loss of a zone?
  npx zonefall run --existing shop/orders --target eks --context staging
  npx zonefall run                                  the smoke tier on the lab
  npx zonefall run cassandra/cordon                 the scenarios of one file
  npx zonefall run --tier nightly --time-limit 1h
  npx zonefall run --resume                         the rest of it
  npx zonefall run --target kubeconfig --context staging

Exit codes: 0 pass, 1 a scenario failed, 2 a verdict is unknown, 3 refused before anything was
touched, 4 something could not be undone, 5 the harness itself broke, 129/130/143 interrupted by SIGHUP/SIGINT/SIGTERM.`,
    )
    .action((filters: string[], flags: RunFlags) => run(filters, flags))
}

export function tierOption(
  byDefault = 'smoke; with a filter: full; with only --manifests: the loss of a zone',
): Option {
  return new Option(
    '--tier <tier>',
    `how much to run: smoke, nightly (all but those that wait for long timers), full (default: ${byDefault})`,
  ).argParser(oneOf(TIERS))
}

export function targetOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--target <target>', 'lab, eks, or kubeconfig (any cluster, without EC2)')
        .argParser(oneOf(TARGETS))
        .default('lab'),
    )
    .option('--context <name>', 'context in the kubeconfig; required unless the target is the lab')
    .option('--kubeconfig <path>', 'default: KUBECONFIG, then ~/.kube/config')
    .option(
      '--node-groups <names>',
      'use only these node groups, out of those that the consent names',
      list,
    )
    .option(
      '--max-blast-radius <nodes>',
      'how many nodes one fault may hit at once (default: 10)',
      count,
    )
    .option('--config <file>', 'default: ZONEFALL_CONFIG, then zonefall.config.ts')
}

/** Adds the options of the test of each zone. */
export function zoneTestOptions(command: Command): Command {
  return command
    .option('--zone <name>', 'take away only this zone, not each in turn')
    .option('--keep-going', 'try the other zones after one has failed')
    .option('--quick', "leave out the long outage, which lasts past Kubernetes' evictions")
    .option('--sick-zone', 'also try packet loss, a cut between two zones, and hung volumes')
    .option('--hold <time>', 'keep each zone dark for this long, 15m at most: 90s, 10m', holdTime)
}

/** Adds the options for the largest cost of a run. */
export function costOptions(command: Command): Command {
  return command
    .option(
      '--budget-usd <amount>',
      'refuse a run that may cost more than this, including the cluster while it runs',
      amount,
    )
    .option('--prices <file>', "JSON file with prices, instead of the project's own list")
}

/** A run from top to bottom. `applySettings` has loaded the project's settings and setups. */
async function run(filters: readonly string[], flags: RunFlags): Promise<void> {
  const sabotage = checkSabotage(flags.target)
  // The manifests come first, because it takes seconds to collect the scenarios.
  const manifests = await nameManifests(flags.manifests ?? {}, filters, flags.settings)
  const evident = await evidentAnswers(manifests, filters, flags)
  if (evident.length > 0) return reportAnswers(evident, flags)
  if (flags.target === 'lab') await refuseUnfitHost()
  await checkManifests(manifests)
  const known = await collectScenarios()

  const planned = await planRun(known, { ...flags, filters, manifests, sabotage })

  using terminal = openTerminal(flags)
  const { reporter, interrupts } = terminal
  const out = resolve(flags.out)
  const { dir, summary } = await superviseRun({ ...planned, reporter, interrupts, out })

  reporter.finish(summary, dir)
  const hasFix = summary.zoneLoss?.some(
    ({ causes = [], risks = [] }) => causes.length + risks.length > 0,
  )
  // Scripts read the counts in the last line of stdout.
  if (hasFix) for (const line of chartAdvice(flags.surveyCommands)) console.error(line)
  if (flags.json) process.stdout.write(toReportJson(redactData(summary)))
  process.exitCode = summary.exitCode
}

/** Shows the run's progress, and listens to signals until it is disposed. */
function openTerminal(
  flags: RunFlags,
): Pick<SuperviseOptions, 'reporter' | 'interrupts'> & Disposable {
  const reporter = createReporter({
    stream: flags.json ? process.stderr : process.stdout,
    detail: flags.verbose ? 'steps' : 'story',
  })
  const interrupts = new Interrupts()
  const stopListening = interrupts.listen((reason, isSecond) =>
    reporter.message(
      isSecond
        ? `${reason} again: stopping at once.`
        : `${reason}: stopping the scenarios, then undoing and reporting.` +
            (interrupts.hasTerminal ? ' A second Ctrl-C stops at once.' : ''),
    ),
  )
  return { reporter, interrupts, [Symbol.dispose]: stopListening }
}
