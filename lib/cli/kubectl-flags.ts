import { type Command, Option } from 'commander'

const SHORT: Readonly<Record<string, string>> = { '--namespace': '-n' }

/** Adds the flags of kubectl wherever they apply: `-n`, `-A`, `-o json`. */
export function addKubectlFlags(command: Command): void {
  for (const option of command.options) {
    const short = SHORT[option.long ?? '']
    if (short === undefined || option.short !== undefined) continue
    option.short = short
    option.flags = `${short}, ${option.flags}`
  }
  const has = (flag: string): boolean => command.options.some(({ long }) => long === flag)
  if (has('--json') && !has('--output')) {
    const output = new Option('-o, --output <format>', 'the same as --json')
    command.addOption(output.choices(['json']).implies({ json: true }))
  }
  if (command.name() === 'survey') {
    const all = new Option('-A, --all-namespaces', 'look at all namespaces, which is the default')
    command.addOption(all.conflicts('namespace'))
  }
  for (const below of command.commands) addKubectlFlags(below)
}
