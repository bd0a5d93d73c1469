import { Command, Option } from 'commander'
import { defaultOut } from '../options.ts'
import { lazily } from './lazily.ts'

/** `zonefall report`. */
export function reportCommand(): Command {
  return new Command('report')
    .description('print the result of a past run; the newest by default')
    .argument('[run]', "a run's id, or the beginning of it")
    .option('--out <folder>', "folder with the runs' folders", defaultOut())
    .option('--against <run>', 'print only what got worse since that run')
    .addOption(
      new Option(
        '--history <file>',
        'add the run to this file, and show its trend here and in its reports',
      ).conflicts('against'),
    )
    .option(
      '--fail-if-worse',
      'with --history or --against: exit with 1 if something got worse, and with 2 if that is unknown',
    )
    .addOption(
      new Option(
        '--merge [runs...]',
        'write one report of several runs, such as shards, and exit with its code (default: all runs in --out)',
      ).conflicts('against'),
    )
    .option('--verbose', 'also print the fixes of lesser risks')
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
Examples:
  npx zonefall report 20261121-063012
  npx zonefall report --against 20261121-063012      what got worse since then?
  npx zonefall report --history nights.ndjson --fail-if-worse
  npx zonefall report --merge --out shards           one report of all runs in shards/`,
    )
    .action(lazily(async () => (await import('../report.ts')).report))
}
