/** Scripts and configurations as lines of text. It lists what is harmless, so that anything unknown raises a doubt. */
import { basename, resolve } from 'node:path'
import { type Client, operandsOf } from '../../server-config/requests.ts'

/** What may stand before a program: a key of a pipeline, a keyword of the shell, or a variable. */
const LEAD =
  /^(\$\w+ = |\W|[\w-]+: |(if|then|else|do|while|until|sudo|npx|sh|export)\s|\w+=("?$|\S+ +(?=\w)))*/
/** These read, check or print something, or apply manifests as they are. */
const HARMLESS_PROGRAMS = [
  /^(kubectl|oc)\W?( +-\S+( +[^-\s]\S*)?)* +(apply|create +(-|secret|namespace)|get|describe|logs|wait|rollout|port-forward|delete|diff|top|kustomize)/i,
  /^(helm\W? +\w|kustomize +build|docker +(build|push|pull|tag|run|compose)|git +(add|commit)|aws +\S+ +(describe|list)|eksctl +create +\w+ +(-f|--config-file))/i,
  /^(zonefall|kubeconform|\w+lint|envsubst|echo|printf|Write-Host|die|log|info|warn|cat|grep|rg|head|tail|sort|cut|tr|wc|base64)(\s|\W*$)/,
]
/** A title, a key without a value, a client's setting, or a manifest in a list of files. */
const HARMLESS_LINE =
  /^\W*(name: *\S+ +\S|(?!\w*node)[\w-]+:$|(export +)?[\w.-]*(description|hosts?|hostname|user|username|password|driver|image|engine)\W*[:=] *\S+$|([\w-]+: *)?[\w./*'"-]+\.ya?ml\W*$)/i
const EXEC = /^(?:kubectl|oc)\b.*? exec .*? -- +(\S+)(.*)/i
const REDIRECTION = /> *(?!\/dev\/null|\$null)[\w$"'./]/

/** A command of helm that renders a chart. */
export const HELM_COMMAND: RegExp = /\bhelm\b.*?\s(install|upgrade|template)\s/i

/** Values that are in no file. A variable after the chart's path may hold any options. */
export const OTHER_VALUES: RegExp =
  /--(set|post-renderer|reuse)|[/.]\S*\s(.*\s)?(?<!(-[nf]|namespace|values|timeout|context|version) )"?\$/

/** The commands of a script, or the lines of another file. */
export function commandsIn(text: string): string[] {
  return text
    .replaceAll(/\$\((\w+)\)|\$\{\{[^}\n]*\}\}/g, '$${$1}')
    // A line that begins with an option continues a command, as in YAML's folded texts.
    .replaceAll(/`?\r?\n[ \t]*(?=--?[a-z])/g, ' ')
    .split(/ # .*|\n|&&|\|\||;/)
    .map((command) => command.trim())
    .filter(Boolean)
}

/** A program may spread a command over lists and lines, so all its words count together. */
export function asOneCommand(code: string): string {
  return code.replaceAll(/["'`,\s()[\]]+/g, ' ')
}

/**
 * Whether it leaves the servers as their manifests describe them. The values that helm gets are another matter.
 *
 * @param clients those that it may run in a server's pod
 */
export function isHarmless(command: string, clients: readonly Client[] = []): boolean {
  if (HARMLESS_LINE.test(command)) return true
  const programs = command.split(/\||\$\(|`/).map((stage) => stage.replace(LEAD, ''))
  const isKnown = (program: string): boolean =>
    program === ''
      ? programs.length > 1
      : HARMLESS_PROGRAMS.some((one) => one.test(program)) || onlyAsks(program, clients)
  return !REDIRECTION.test(command) && programs.every(isKnown)
}

function onlyAsks(command: string, clients: readonly Client[]): boolean {
  const [, path = '', args = ''] = EXEC.exec(command) ?? []
  const client = clients.find(({ program }) => program.test(basename(path)))
  return client?.asks?.test(operandsOf(args.trim().split(/\s+/), client).join(' ')) === true
}

/** Whether helm installs a chart here, and doesn't only check it. */
export function installsChart(command: string): boolean {
  const [, verb] = HELM_COMMAND.exec(command) ?? []
  const onlyPrints = verb === 'template' || command.includes('--dry-run')
  return verb !== undefined && (!onlyPrints || /\|.*\b(apply|create)\b/.test(command))
}

/** Whether a command of helm spells out its chart, before the options that may have paths too. */
export function namesOneChart(command: string): boolean {
  const [start = ''] = command.split(/\s(-f|--(set|values|kube|post))/)
  const operands = start.replace(/^.*?\s(install|upgrade|template)\s/, '')
  return wordsIn(operands).some((word) => word.includes('/') && !word.includes('*'))
}

/** The words that may be paths. A variable in them becomes `*`. */
export function wordsIn(command: string): string[] {
  return command.replaceAll(/"?\$(\{[^}]*\}|\w+)"?/g, '*').match(/[\w./*-]+/g) ?? []
}

/** Matches the paths that a word may stand for. A script's working directory is unknown, so only their end counts. */
export function patternOf(word: string): RegExp {
  const end = word.replaceAll(/^((\.\.?|\*)?\/)+|\/$/g, '')
  return new RegExp(`(^|/)${RegExp.escape(end).replaceAll(/(\\\*)+/g, '[^/]*')}$`)
}

/** Whether a word may stand for a folder, in a command that runs in one of these folders or anywhere else. */
export function namesFolder(word: string, folder: string, from: readonly string[]): boolean {
  return (
    from.some((one) => resolve(one, word) === folder) ||
    (/\w\/./.test(word) && !word.includes('**') && patternOf(word).test(folder))
  )
}
