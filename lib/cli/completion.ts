import { Argument, Command } from 'commander'
import { TIERS } from '../model/scenario.ts'
import { TARGETS, TIMERS } from '../project/choose-target.ts'

/** The values of options, as words of the shell. Other options complete to paths. */
const VALUES: Readonly<Record<string, string>> = {
  '--target': TARGETS.join(' '),
  '--tier': TIERS.join(' '),
  '--timers': TIMERS.join(' '),
  '--context': '$(kubectl config get-contexts -o name 2>/dev/null)',
}
const SCENARIO_IDS = String.raw`$(zonefall list 2>/dev/null | sed -n 's/^  \([^ ,][^ ,]*\).*/\1/p')`

/** `zonefall completion`. */
export function completionCommand(): Command {
  const command = new Command('completion')
  return command
    .description('print a script that completes commands, options, scenarios and contexts')
    .addArgument(new Argument('<shell>').choices(['bash', 'zsh']))
    .addHelpText('after', '\nExample:\n  source <(npx zonefall completion bash)')
    .action((shell: string) => {
      if (shell === 'zsh') console.log('autoload -U +X bashcompinit && bashcompinit')
      console.log(completionScript(command.parent ?? command))
    })
}

/** It filters the words itself, because `compgen -W` would run what a context's name contains. */
export function completionScript(program: Command): string {
  return `_zonefall() {
  local typed="\${COMP_WORDS[COMP_CWORD]}" offered= one
  case "\${COMP_WORDS[*]:1:$((COMP_CWORD - 1))} |$typed" in
${casesOf(program, '').join('\n')}
  esac
  COMPREPLY=()
  while read -r one; do
    if [[ -n $one && $one == "$typed"* ]]; then COMPREPLY+=("$one"); fi
  done <<< "$(tr ' ' '\\n' <<< "$offered")"
}
complete -o default -F _zonefall zonefall`
}

/** Patterns for `earlier words |typed`, the most specific first. */
function casesOf(command: Command, path: string): string[] {
  const {
    commands,
    options,
    registeredArguments: [argument],
  } = command
  const line = (pattern: string, words: string): string =>
    `    '${path}'*${pattern}) offered="${words}" ;;`
  const words = argument?.argChoices ?? commands.map((below) => below.name())
  return [
    ...commands.flatMap((below) => casesOf(below, `${path}${below.name()} `)),
    ...options
      .filter(({ required }) => required)
      .flatMap(({ long = '', short, argChoices = [] }) =>
        [long, ...(short ? [short] : [])].map((flag) =>
          line(`'${flag} |'*`, VALUES[long] ?? argChoices.join(' ')),
        ),
      ),
    line(`'|-'*`, [...options.flatMap(({ long }) => long ?? []), '--help'].join(' ')),
    line('', argument?.name() === 'filter' ? SCENARIO_IDS : words.join(' ')),
  ]
}
