import { Command } from 'commander'
import { existingOption, namespaceName } from '../options.ts'
import { lazily } from './lazily.ts'
import { targetOptions } from './shared-options.ts'

/** `zonefall doctor`. */
export function doctorCommand(): Command {
  return targetOptions(new Command('doctor'))
    .description('check this machine or a cluster, and say how to fix each problem')
    .option('--namespace <name>', 'existing namespace that a run would use', namespaceName)
    .addOption(existingOption())
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
Examples:
  npx zonefall doctor                                        this machine, for the lab
  npx zonefall doctor --target eks --context staging         that cluster, and AWS behind it
  npx zonefall doctor --target kubeconfig --context staging  that cluster, without EC2`,
    )
    .action(lazily(async () => (await import('../doctor/doctor.ts')).doctor))
}
