import type { V1PodTemplateSpec, V1Probe } from '@kubernetes/client-node'
import { guessed } from '../../base/model/fact.ts'
import { codeOf, type ConfigMaps, filesOf, scriptOf, variablesOf, wordsOf } from './pod-config.ts'
import { canHold } from './shell/conditions.ts'
import { DECLARES } from './shell/programs.ts'
import { lineOf, type ShellCommand } from './shell/script.ts'
import { codeOfWord } from './shell/words.ts'
import { resolved } from './variables.ts'

/** A probe that the kubelet repeats for as long as its container runs. */
export interface Probe {
  readonly kind: 'liveness' | 'readiness'
  readonly container: string
  /** What it runs each time. The request of an HTTP or TCP probe is one command. */
  readonly steps: readonly ProbeStep[]
  readonly isUnderstood: boolean
  /** How long it must fail before the kubelet acts. */
  readonly seconds: number
}

export interface ProbeStep {
  readonly command: ShellCommand
  /** With its variables, and the files that it names. A match in it is only a guess. It may hold passwords. */
  readonly text: string
  /** Those of its container, and those that the probe has set. */
  readonly variables: ReadonlyMap<string, string>
}

export function probesOf({ spec }: V1PodTemplateSpec, configMaps: ConfigMaps): Probe[] {
  // An init container can have probes only if it keeps running, as a sidecar.
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].flatMap((container) =>
    (['liveness', 'readiness'] as const).flatMap((kind) => {
      const probe = container[`${kind}Probe`]
      if (!probe) return []
      const code = codeOfProbe(
        probe,
        filesOf(container, spec, configMaps),
        variablesOf(container, configMaps),
      )
      return [{ kind, container: container.name, ...code, seconds: failingSeconds(probe) }]
    }),
  )
}

/** How long a probe must fail before the kubelet acts. A probe that hangs delays the next one. */
export function failingSeconds(probe: V1Probe): number {
  const { periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 } = probe
  return Math.max(periodSeconds, timeoutSeconds) * failureThreshold
}

function codeOfProbe(
  { exec, httpGet, tcpSocket }: V1Probe,
  files: ReadonlyMap<string, string>,
  given: ReadonlyMap<string, string>,
): Pick<Probe, 'steps' | 'isUnderstood'> {
  const address = wordsOf([tcpSocket?.host, httpGet?.host, httpGet?.path]).join('')
  const script = scriptOf(exec?.command ?? ['connect', address], files, given)
  let inherited = given
  const steps = repeated(script.commands).flatMap((command): ProbeStep[] => {
    const { program, args, assignments, redirects } = command
    const variables = new Map([
      ...inherited,
      ...assignments.map(({ name, value }) => [name, value] as const),
    ])
    const onlyAssigns = program === '' || DECLARES.test(program)
    if (onlyAssigns || command.isCall) inherited = variables
    if (command.isCall || (onlyAssigns && redirects.length === 0)) return []
    const named = [program, ...args, ...redirects].flatMap((word) => {
      const name = word.split('/').at(-1) ?? ''
      const text = files.get(name)
      return text === undefined ? [] : [codeOf({ name, text })]
    })
    // Clients take their addresses from such variables by themselves.
    const implicit = [...variables]
      .filter(([name]) => name === `${program.toUpperCase()}_ENDPOINTS`)
      .map((entry) => entry.join('='))
    const known = command.variables.filter(({ name, value }) => value !== `$${name}`)
    const lines = resolved(guessed([lineOf(command), ...redirects, ...implicit].join(' ')), known)
    const text = [...lines.map(({ value }) => codeOfWord(value)), ...named].join('\n')
    return [{ command, text, variables }]
  })
  return { steps, isUnderstood: script.isUnderstood }
}

/** A probe may leave a file after its first success, and then ask less. */
function repeated(commands: readonly ShellCommand[]): ShellCommand[] {
  const operandsOf = (name: string): string[] =>
    commands.flatMap(({ program, args }) => (program === name ? args : []))
  const markers = operandsOf('touch').filter((file) => !operandsOf('rm').includes(file))
  const findsMarker = ({ program, args: [flag = '', file = ''] }: ShellCommand): boolean =>
    program === 'test' && /^-[ef]$/.test(flag) && markers.includes(file)
  return commands.filter(
    ({ when }) => canHold(when, (one) => (findsMarker(one) ? 'succeeds' : 'either')) !== 'no',
  )
}
