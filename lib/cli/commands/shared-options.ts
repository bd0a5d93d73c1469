import { type Command, Option } from 'commander'
import { TARGETS, TIERS } from '../../base/model/choices.ts'
import { count, list, oneOf, pattern } from '../options.ts'
import { DEFAULT_VERSION, LAB_VERSIONS } from '../../base/model/kubernetes-version.ts'

function tierOption(byDefault = "your project's suites, or else smoke"): Option {
  return new Option(
    '--tier <tier>',
    `how much to run: smoke, nightly or full; nightly leaves out the longest scenarios, and a filter implies full (default: ${byDefault})`,
  ).argParser(oneOf(TIERS))
}

/** Adds the filters and options by which `run`, `plan` and `list` choose scenarios. */
export function filterOptions(command: Command, defaultTier?: string): Command {
  return command
    .argument(
      '[filter...]',
      "any part of an id, a database's name, the path of a file or folder, or FILE:LINE",
    )
    .addOption(tierOption(defaultTier))
    .option('--tags <tags>', 'only scenarios with one of these tags: a,b', list)
    .option(
      '-t, --title <pattern>',
      'only scenarios whose title or id matches this regular expression',
      pattern,
    )
    .option('--samples', "choose zonefall's samples, although the project has scenarios of its own")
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

export function kubernetesOption(what: string, ...more: string[]): Option {
  const option = new Option('--kubernetes <version>', `${what} (default: ${DEFAULT_VERSION})`)
  return option.choices([...LAB_VERSIONS, ...more].toSorted())
}
