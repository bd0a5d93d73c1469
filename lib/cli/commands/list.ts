import { Command, Option } from 'commander'
import { TARGETS } from '../../base/model/choices.ts'
import { list, oneOf } from '../options.ts'
import { lazily } from './lazily.ts'
import { filterOptions } from './shared-options.ts'

/** `zonefall list`. */
export function listCommand(): Command {
  return filterOptions(new Command('list'), 'all scenarios')
    .description('list scenarios with their tier, tags and what they need')
    .addOption(
      new Option(
        '--target <target>',
        'show which scenarios run on this target, and what the others lack: lab, kubeconfig, eks',
      ).argParser(oneOf(TARGETS)),
    )
    .option('--context <name>', 'check against this cluster, including its zones')
    .option('--kubeconfig <path>', 'default: KUBECONFIG, then ~/.kube/config')
    .option(
      '--node-groups <names>',
      'use only these node groups, out of those that the consent names',
      list,
    )
    .option('--config <file>', 'default: ZONEFALL_CONFIG, then zonefall.config.ts')
    .addOption(
      new Option(
        '--suites',
        "print the runs that test this project's own databases and nightly scenarios, or else the default run; with --context, only those that can run there",
      ).conflicts(['tier', 'tags', 'samples', 'title', 'markdown']),
    )
    .option(
      '--require <tags>',
      'with --suites: demand the scenarios with one of these tags: a,b',
      list,
    )
    .option('--json', 'print JSON')
    .addOption(
      new Option('--markdown', 'print the page scenarios/README.md').conflicts(['json', 'target']),
    )
    .addHelpText(
      'after',
      `
Examples:
  npx zonefall list cassandra --tier smoke
  npx zonefall list --target kubeconfig --context staging   what runs on that cluster`,
    )
    .action(lazily(async () => (await import('../list.ts')).listScenarios))
}
