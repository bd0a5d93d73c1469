import { Command, Option } from 'commander'
import { SEVERITIES } from '../../base/model/choices.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { namespaceName } from '../options.ts'
import { lazily } from './lazily.ts'
import { kubernetesOption } from './shared-options.ts'

/** `zonefall survey`. */
export function surveyCommand(): Command {
  return new Command('survey')
    .description(
      'tell which databases of a cluster or of manifests are at risk when a zone is lost; only reads, ' +
        'so it needs no consent and works on production, too',
    )
    .allowExcessArguments()
    .hook('preAction', (command) => {
      const [word] = command.args
      if (word === undefined) return
      command.error(
        `error: survey takes no argument. Name manifests with -f, as in -f ${shellWord(word)}`,
      )
    })
    .addOption(
      new Option(
        '-f, --file <path...>',
        'judge manifests without a cluster: files, folders with their subfolders, charts, or - for stdin',
      ).conflicts(['context', 'kubeconfig']),
    )
    .addOption(
      new Option('--values <file...>', 'values for the chart that --file names').conflicts(
        'context',
      ),
    )
    .addOption(
      new Option('--exclude <pattern...>', 'files and folders that are not read').conflicts(
        'context',
      ),
    )
    .addOption(kubernetesOption('version that the files are for', '1.35').conflicts('context'))
    .option('--context <name>', 'context in the kubeconfig')
    .option('--kubeconfig <path>', 'default: KUBECONFIG, then ~/.kube/config')
    .option(
      '--namespace <name>',
      'look only at this one; the pods of others then count for nothing on the nodes',
      namespaceName,
    )
    .addOption(
      new Option(
        '--fail-on <severity>',
        'exit with 1 for a risk of this severity or a higher one, and with 3 if a database is unread or none is found',
      ).choices(SEVERITIES),
    )
    .option(
      '--fail-on-unread',
      'also exit with 3 for a template, a remote part or an encrypted file',
    )
    .option('--allow-no-database', 'let the gate pass although it has found no database')
    .option('--junit <path>', 'write JUnit XML')
    .option('--sarif <path>', 'write SARIF; with --file, it names file and line')
    .option(
      '--sarif-location <path>',
      'the file that SARIF names for risks of a cluster or of stdin',
    )
    .option('--verbose', 'print every database, note and fix')
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
It lists nodes, pods, StatefulSets, PersistentVolumes and PodDisruptionBudgets. If it may, it also reads
Services, and the databases' ConfigMaps, Deployments and CloudNativePG Clusters. It reads no Secret.
To accept a risk, annotate the database: zonefall.io/accept-RULE: your reason

Examples:
  npx zonefall survey -f . --fail-on medium
  npx zonefall survey -f ./chart --values production.yaml
  npx zonefall survey --context production`,
    )
    .action(lazily(async () => (await import('../survey/survey.ts')).showSurvey))
}
