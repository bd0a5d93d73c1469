import { Command, Option } from 'commander'
import { defaultOut, namespaceName } from '../options.ts'
import { lazily } from './lazily.ts'
import { targetOptions } from './shared-options.ts'

/** `zonefall cleanup`. */
export function cleanupCommand(): Command {
  return targetOptions(new Command('cleanup'))
    .description('undo what interrupted runs and runs with --keep left behind')
    .option('--run <id>', 'only this run; the beginning of its id is enough')
    .option('--out <folder>', "folder with the runs' folders", defaultOut())
    .option(
      '--audit',
      'undo nothing, and list everything on the target that runs have left: objects, volumes, ' +
        'snapshots, network interfaces and ACLs, instances; exit code 4 if there is any',
      false,
    )
    .option(
      '--region <region>',
      'audit only the account, if the cluster no longer exists; needs --target eks',
    )
    .addOption(
      new Option(
        '--migration <id>',
        'undo what `migrate run` created under this id, finished or not; the source stays as it is',
      )
        .argParser(namespaceName)
        .conflicts(['run', 'audit']),
    )
    .option('--only-snapshots', 'with --migration: delete only the snapshots', false)
    .option(
      '--discard-writes',
      'with --migration: undo it even if pods may have written to the copies, or the source is gone',
      false,
    )
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
Examples:
  npx zonefall cleanup --run 20261121-063012-k3f9
  npx zonefall cleanup --target eks --context staging    also undo runs from other machines
  npx zonefall cleanup --audit --target kubeconfig --context staging
  npx zonefall cleanup --migration migration-0a1b2c3d4e --target eks --context staging`,
    )
    .action(lazily(async () => (await import('../cleanup.ts')).cleanUp))
}
