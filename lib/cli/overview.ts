import { Command } from 'commander'
import manifest from '../../package.json' with { type: 'json' }

/** The commands, with their lines in `zonefall --help`. */
const SUMMARIES: Readonly<Record<string, string>> = {
  run: 'run scenarios on a target, undo everything, and report',
  list: 'list scenarios with their tier, tags and needs',
  plan: 'show what a run would touch, how long it takes and what it costs',
  survey: 'find the risks of databases in manifests or a cluster; only reads',
  doctor: 'check this machine or a cluster, and say how to fix problems',
  init: "write a config file, an example, a workflow or a cluster's consent",
  cleanup: 'undo what interrupted runs and runs with --keep left behind',
  report: 'print the result of a past run',
  lab: 'use the lab on its own',
  migrate: 'move a Cassandra from EC2 instances into a StatefulSet',
  completion: 'print the completion script for bash or zsh',
}

/**
 * The top of the command line. Without `commands` it is good only for `--help` and `--version`,
 * which then don't have to load the commands' options.
 */
export function overview(
  commands: readonly Command[] = Object.keys(SUMMARIES).map((name) => new Command(name)),
): Command {
  const program = new Command('zonefall')
    .description('Chaos testing for databases on Kubernetes: does yours survive a zone outage?')
    .enablePositionalOptions()
    .version(manifest.version)
    .configureHelp({
      subcommandTerm: (command) => command.name(),
      subcommandDescription: (command) => SUMMARIES[command.name()] ?? command.description(),
    })
    .addHelpText(
      'after',
      `
Examples:
  npx zonefall run -f ./my-db          does my database survive the loss of a zone?
  npx zonefall survey -f ./my-db       its risks, without a cluster
  npx zonefall run cassandra/cordon    one file of scenarios, on the lab`,
    )
  for (const command of commands) program.addCommand(command)
  return program
}
