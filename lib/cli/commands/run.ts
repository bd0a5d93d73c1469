import { Command, Option } from 'commander'
import { TIMERS } from '../../base/model/choices.ts'
import {
  amount,
  count,
  defaultOut,
  duration,
  existingOption,
  holdTime,
  list,
  namedPath,
  namespaceName,
  rate,
  oneOf,
  port,
  shard,
  size,
} from '../options.ts'
import { lazily } from './lazily.ts'
import { filterOptions, kubernetesOption, targetOptions } from './shared-options.ts'
import { OPTIONAL_KINDS } from '../../base/model/trial-kinds.ts'

const GROUPS = {
  database: 'Your database:',
  trials: 'The test of each zone:',
  scenarios: 'Scenarios:',
  target: 'Target:',
  lab: 'The lab:',
  limits: 'Limits:',
  debugging: 'Writing and debugging:',
  output: 'Output:',
} as const

/** `zonefall run`. */
export function runCommand(): Command {
  return planOptions(new Command('run'))
    .description('run scenarios on a target, undo everything, and report')
    .optionsGroup(GROUPS.scenarios)
    .option(
      '--resume [run]',
      "run the scenarios that an interrupted run didn't finish, and report both (default: the newest run)",
    )
    .optionsGroup(GROUPS.debugging)
    .addOption(
      new Option(
        '--watch',
        'keep the lab and the database, and run scenarios again when their file is saved',
      ).conflicts(['resume', 'shard', 'existing', 'json']),
    )
    .addOption(
      new Option('--inspect', 'wait for a debugger before each scenario file').conflicts([
        'parallel',
        'existing',
      ]),
    )
    .addOption(
      new Option('--inspect-port <port>', 'the same, on another port than 9229')
        .argParser(port)
        .implies({ inspect: true }),
    )
    .option(
      '--keep',
      'keep the lab and what was deployed, for you to look at and for the next run; faults are healed',
      false,
    )
    .option('--seed <seed>', 'repeat the random choices of another run')
    .optionsGroup(GROUPS.output)
    .option('--out <folder>', "folder for the runs' folders", defaultOut())
    .option('--verbose', 'print every step')
    .option('--json', 'print the report as JSON on stdout, progress on stderr')
    .helpOption(true)
    .addHelpText(
      'after',
      `
Examples:
  npx zonefall run -f ./my-db                       does my database survive the loss of a zone?
  npx zonefall run --copy-of shop/orders --context prod
  npx zonefall run --existing shop/orders --target eks --context staging
  npx zonefall run                                  your project's suites, or else the smoke tier
  npx zonefall run cassandra/cordon                 the scenarios of one file
  npx zonefall run --tier nightly --time-limit 1h
  npx zonefall run --resume                         the rest of it
  npx zonefall run --target kubeconfig --context staging

Exit codes: 0 pass, 1 a scenario failed, 2 a verdict is unknown, 3 refused before anything was
touched, 4 something could not be undone, 5 zonefall itself failed, 129/130/143 interrupted by SIGHUP/SIGINT/SIGTERM.`,
    )
    .action(lazily(async () => (await import('../run.ts')).run))
}

/** `zonefall plan`. */
export function planCommand(): Command {
  return planOptions(new Command('plan'))
    .description(
      'show what a run would touch, which calls it would make, how long it would take and what it ' +
        'would cost, or why it would be refused; changes nothing',
    )
    .optionsGroup(GROUPS.output)
    .option('--verbose', 'for the lab too, print every API call, and the fixes of low risks')
    .option('--json', 'print JSON')
    .helpOption(true)
    .addHelpText('after', '\nExample:\n  npx zonefall plan --target kubeconfig --context staging')
    .action(lazily(async () => (await import('../plan.ts')).showPlan))
}

/** Adds all that decides what a run does, so that `plan` takes it too. */
function planOptions(command: Command): Command {
  return limitOptions(placeOptions(scenarioOptions(databaseOptions(command))))
}

function databaseOptions(command: Command): Command {
  command
    .optionsGroup(GROUPS.database)
    .option(
      '-f, --manifests <path>',
      'your own database: a file, folder or Helm chart, or - for stdin; may be repeated; NAME=PATH uses them instead of manifests/NAME',
      namedPath,
    )
    .option('--values <file>', 'values for a Helm chart in -f', list)
    .option(
      '--operator <path>',
      'install this operator on the lab first: a file, folder or Helm chart; may be repeated',
      (path: string, earlier: string[] | undefined) => [...(earlier ?? []), path],
    )
    .addOption(existingOption())
    .addOption(copyOption())
    .option('--save <folder>', 'write the copy of --copy-of there, as plain manifests')
    .optionsGroup(GROUPS.trials)
    .option('--zone <name>', 'take away only this zone, not each in turn')
    .option('--keep-going', 'try the other zones after one has failed')
    .option('--quick', "leave out the long outage, which lasts past Kubernetes' evictions")
  for (const { flag } of OPTIONAL_KINDS) command.option(flag.name, flag.help)
  return command
    .option(
      '--rate <count>',
      'the operations a second of all zones together, for trials and scenarios (default: 20 in each zone)',
      rate,
    )
    .option('--headroom', 'raise the rate during one outage, to find the most that is carried')
    .option('--size <size>', 'fill the database with this much data first, such as 2Gi', size)
    .option(
      '--hold <time>',
      'how long trials and underLoad keep a fault, such as 5m (at most 15m)',
      holdTime,
    )
}

function scenarioOptions(command: Command): Command {
  return filterOptions(command.optionsGroup(GROUPS.scenarios))
    .option(
      '--require <tags>',
      'count skipped scenarios with one of these tags as unknown: a,b',
      list,
    )
    .option('--shard <index/count>', 'run one of several parts that take about as long: 1/3', shard)
    .option('--fresh', 'redeploy the database for each scenario file')
    .option(
      '--parallel <files>',
      'run up to this many scenario files in parallel, if their faults touch only their own pods (default: 2 if the nodes and, on the lab, the processors have room, otherwise 1)',
      count,
    )
}

function placeOptions(command: Command): Command {
  return targetOptions(command.optionsGroup(GROUPS.target))
    .option('--namespace <name>', 'namespace to deploy into', namespaceName)
    .optionsGroup(GROUPS.lab)
    .addOption(kubernetesOption('version of the lab'))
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
}

function limitOptions(command: Command): Command {
  return command
    .optionsGroup(GROUPS.limits)
    .option('--time-limit <time>', 'stop, undo and report after this long: 90s, 20m, 2h', duration)
    .option(
      '--budget-usd <amount>',
      'refuse a run that may cost more than this, including the cluster while it runs',
      amount,
    )
    .option('--prices <file>', "JSON file with prices, instead of the project's own list")
}

function copyOption(): Option {
  return new Option(
    '--copy-of <database>',
    'test an empty copy of a database that runs in the cluster of --context, on the lab; only reads there; -f adds objects',
  ).conflicts('existing')
}
