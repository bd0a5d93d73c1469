import { Argument, Command } from 'commander'
import { TARGETS, TIMERS, TIERS } from '../base/model/choices.ts'
import { LAB_VERSIONS } from '../base/model/kubernetes-version.ts'

/** The values of options, as words of the shell. Other options complete to paths. */
const VALUES: Readonly<Record<string, string>> = {
  '--target': TARGETS.join(' '),
  '--kubernetes': LAB_VERSIONS.join(' '),
  '--tier': TIERS.join(' '),
  '--timers': TIMERS.join(' '),
  '--context': '$(kubectl config get-contexts -o name 2>/dev/null)',
}
const SCENARIO_IDS = String.raw`$(_zonefall_call list | sed -n 's/^  \([^ ,][^ ,]*\).*/\1/p')`

/** The lab has a command line of its own, so its help says what it takes. */
const LAB_COMMANDS = String.raw`sed -n '/^Commands:/,/^$/s/^  \([a-z][a-z-]*\).*/\1/p'`
const LAB_OPTIONS = String.raw`sed -n 's/^  [-a-z, ]\{0,4\}\(--[a-z][a-z0-9-]*\).*/\1/p'`
const LAB_CASES = [
  `    'lab |'*) offered="$(_zonefall_call lab --help | ${LAB_COMMANDS})" ;;`,
  `    'lab cache |'*) offered="$(_zonefall_call lab cache --help | ${LAB_COMMANDS})" ;;`,
  `    'lab up '*'|-'*) offered="$(_zonefall_call lab up --help | ${LAB_OPTIONS})" ;;`,
]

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

/**
 * Completes `zonefall` and `npx zonefall`, and never lets npx download a package. It filters the
 * words itself, because `compgen -W` would run what a context's name contains.
 */
export function completionScript(program: Command): string {
  return `_zonefall_call() {
  if [[ \${COMP_WORDS[0]} == npx ]]; then npx --no --offline -- zonefall "$@"; else zonefall "$@"; fi 2>/dev/null
}
_zonefall() {
  local typed="\${COMP_WORDS[COMP_CWORD]}" first=1 offered= one
  COMPREPLY=()
  if [[ \${COMP_WORDS[0]} == npx ]]; then
    if [[ $COMP_CWORD == 1 || \${COMP_WORDS[1]} != zonefall ]]; then return 0; fi
    first=2
  fi
  case "\${COMP_WORDS[*]:$first:$((COMP_CWORD - first))} |$typed" in
${[...LAB_CASES, ...casesOf(program, '')].join('\n')}
  esac
  while read -r one; do
    if [[ -n $one && $one == "$typed"* ]]; then COMPREPLY+=("$one"); fi
  done <<< "$(tr ' ' '\\n' <<< "$offered")"
}
complete -o default -F _zonefall zonefall npx`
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
