import { type Command, Option } from 'commander'
import { TARGETS, TIERS } from '../../base/model/choices.ts'
import { count, list, oneOf } from '../options.ts'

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
