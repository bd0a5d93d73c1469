import type { V1Container, V1PodTemplateSpec, V1Probe } from '@kubernetes/client-node'
import {
  type ConfigFile,
  type ConfigMaps,
  codeOf,
  mountedFiles,
  variablesOf,
  wordsOf,
} from './pod-config.ts'
import { parseScript } from './shell.ts'

/** A probe that the kubelet repeats for as long as its container runs. */
export interface Probe {
  readonly kind: 'liveness' | 'readiness'
  readonly container: string
  /** Its URL, or the code that it runs. A match in it is only a guess. It may hold passwords. */
  readonly text: string
  /** Those of its container and of its code. */
  readonly variables: ReadonlyMap<string, string>
  /** How long it must fail before the kubelet acts. */
  readonly seconds: number
}

const FUNCTION =
  /^([ \t]*)(?:function +([\w-]+) *(?:\(\))?|([\w-]+) *\(\))\s*\{(?:(.*)\}[ \t]*$|([^]*?)^\1\})/gm
/** An assignment that runs no command. */
const CONSTANT =
  /(?<=^[ \t]{0,80}|; )(?:(?:export|local|readonly) +)?(\w+)=(\([^()`]*\)|"[^"(`]*"|'[^']*'|[^\s;"'(`]*)[ \t]*(?:;|$)/gm
const VARIABLE = /\$(?:\{(\w+)(?:\[[@*]\]|:?-([^{}]*))?\}|\((\w+)\)|(\w+))/g
/** Variables may name one another, and themselves. */
const MAX_DEPTH = 3
const MAX_LENGTH = 100_000

export function probesOf({ spec }: V1PodTemplateSpec, configMaps: ConfigMaps): Probe[] {
  // An init container can have probes only if it keeps running, as a sidecar.
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].flatMap((container) =>
    (['liveness', 'readiness'] as const).flatMap((kind) => {
      const probe = container[`${kind}Probe`]
      if (!probe) return []
      const code = codeOfProbe(probe, container, mountedFiles(spec, configMaps), configMaps)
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
  container: V1Container,
  files: readonly ConfigFile[],
  configMaps: ConfigMaps,
): Pick<Probe, 'text' | 'variables'> {
  const variables = variablesOf(container, configMaps)
  if (tcpSocket) return { text: wordsOf([tcpSocket.host]).join(''), variables }
  if (httpGet) return { text: wordsOf([httpGet.host, httpGet.path]).join(''), variables }
  const command = wordsOf(exec?.command)
    .map((word) => parseScript(word).text)
    .join(' ')
    .replace(/^\S*sh (?:-\w+ )+/, '')
  const scripts = new Map(files.map((file) => [file.name, codeOf(file)]))
  const code = withCalled(command, scripts)
  // A library that the probe loads has functions and lists that only other scripts use.
  const functions = new Map<string, string>()
  const main = code.replaceAll(FUNCTION, (_all, _indent, name, other, line, body) => {
    functions.set(name ?? other, line ?? body)
    return ''
  })
  const text = withCalled(main, functions).replaceAll(
    CONSTANT,
    (_all, name: string, value: string) => {
      variables.set(name, expanded(value.replace(/^["'(]([^]*).$/, '$1'), variables))
      return ''
    },
  )
  // Clients take their addresses from such variables by themselves.
  const implicit = [...variables].filter(([name]) => name.endsWith('CTL_ENDPOINTS'))
  const lines = [expanded(text, variables), ...implicit.map((entry) => entry.join('='))]
  return { text: lines.join('\n'), variables }
}

/** Puts each piece of code after the first line that names it. */
function withCalled(text: string, pieces: Map<string, string>): string {
  return text.replaceAll(/.+/g, (line) => {
    const called = line.split(/[^\w.-]+/).flatMap((word) => {
      const piece = pieces.get(word)
      pieces.delete(word)
      return piece === undefined ? [] : [withCalled(piece, pieces)]
    })
    return [line, ...called].join('\n')
  })
}

/** Puts in the values of the variables that are known. */
export function expanded(text: string, variables: ReadonlyMap<string, string>): string {
  let result = text
  for (let depth = 0; depth < MAX_DEPTH && result.length < MAX_LENGTH; depth++) {
    result = result.replaceAll(
      VARIABLE,
      (whole, braced, fallback, ofKubernetes, plain) =>
        variables.get(braced ?? ofKubernetes ?? plain)?.slice(0, 1000) ?? fallback ?? whole,
    )
  }
  return result
}
