import { posix } from 'node:path'
import type { V1Container, V1PodTemplateSpec } from '@kubernetes/client-node'
import { type Fact, guessed, parsed } from '../model/fact.ts'
import { parseScript, type Script, withoutComments } from './shell.ts'

export interface Variable extends Fact<string> {
  readonly name: string
}

export interface Command extends Fact<readonly string[]> {
  /** Without its folder. For an image's own entry point, it is the name of the image. */
  readonly program: string
  /** Set if it has ended before the servers start. */
  readonly isInit?: boolean
  /** Set if an entry point starts it. */
  readonly hasEntryPoint?: boolean
}

export interface ConfigFile {
  readonly name: string
  readonly text: string
}

/** How the containers of a workload are started. It may hold passwords: never print it. */
export interface PodConfig {
  readonly workload: string
  readonly labels: Readonly<Record<string, string>>
  readonly containers: readonly string[]
  /** Those of init containers too; see `imageOf`. */
  readonly images: readonly string[]
  /** Whether an image, a path or a variable is in the style of Bitnami's images. */
  readonly isBitnami: boolean
  /** Where its containers mount volumes, or single files of them. */
  readonly mountPaths: readonly string[]
  /** A value that comes from elsewhere names its origin: `$(metadata.name)`, or `$()` for a Secret. */
  readonly variables: readonly Variable[]
  /** The programs that containers start, directly or in a script, with their arguments. */
  readonly commands: readonly Command[]
  /** The mounted files that are no scripts. */
  readonly files: readonly ConfigFile[]
  /** Scripts, command lines and probes, without their comments. A match in them is only a guess. */
  readonly scripts: readonly string[]
}

/** The data of a ConfigMap; undefined if it was not read. */
export type ConfigMaps = (name: string) => Readonly<Record<string, string>> | undefined

/** Some entry points start a shell if their first argument is `shell`. */
const SHELL = /^(?:(?:ba|a|da)?sh|shell)$/
const SHELL_FILE = /\.(?:ba)?sh$/
const CODE_FILE = /\.(?:[cs]ql|m?js|py)$/
/** Programs that only start the next one, and the number of their own arguments. */
const WRAPPERS = new Map(
  Object.entries({
    exec: 0,
    env: 0,
    tini: 0,
    'dumb-init': 0,
    '--': 0,
    numactl: 0,
    gosu: 1,
    'su-exec': 1,
  }),
)
const ASSIGNMENT = /^(\w+)=([^]*)$/

/** `mysql` for `example.com/library/mysql:8.4`. */
export function imageOf({ image = '' }: { readonly image?: string | undefined }): string {
  return image.split('/').at(-1)?.split(/[:@]/)[0] ?? ''
}

export function dataOf(configMap: object | undefined): ReturnType<ConfigMaps> {
  const data = configMap && 'data' in configMap ? configMap.data : undefined
  if (typeof data !== 'object' || data === null) return undefined
  return Object.fromEntries(Object.entries(data).map(([key, text]) => [key, String(text)]))
}

export function podConfigOf(
  workload: string,
  { metadata, spec }: V1PodTemplateSpec,
  configMaps: ConfigMaps,
): PodConfig {
  const { containers = [], initContainers = [] } = spec ?? {}
  const all = [...initContainers, ...containers]
  const mounted = mountedFiles(spec, configMaps)
  const started = all.map((container) => startOf(container, mounted, configMaps))
  const shellFiles = mounted.filter(
    (file) =>
      SHELL_FILE.test(file.name) ||
      file.text.startsWith('#!') ||
      started.some((one) => one.file === file),
  )
  const codeFiles = mounted.filter(({ name }) => CODE_FILE.test(name))
  const variables = started.flatMap((one) => one.variables)
  const mountPaths = all.flatMap(({ volumeMounts = [] }) =>
    volumeMounts.flatMap(({ mountPath }) => wordsOf(mountPath)),
  )
  const paths = [...mountPaths, ...containers.flatMap(({ image }) => wordsOf(image))]
  return {
    workload,
    labels: metadata?.labels ?? {},
    containers: containers.map(({ name }) => name),
    images: all.map(imageOf),
    isBitnami:
      paths.some((path) => /(^|\/)bitnami\w*\//.test(path)) ||
      variables.some(({ name }) => /^BITNAMI_|^[A-Z]+_CFG_/.test(name)),
    mountPaths,
    variables,
    commands: started.flatMap(({ commands }, index) => {
      const isInit = index < initContainers.length && all[index]?.restartPolicy !== 'Always'
      return commands.map((command) => ({ ...command, isInit }))
    }),
    files: mounted.filter((file) => !shellFiles.includes(file) && !codeFiles.includes(file)),
    scripts: [
      ...all
        .flatMap(({ command, args, readinessProbe, lifecycle }) => [
          [command, args].flatMap(wordsOf),
          readinessProbe?.exec?.command,
          lifecycle?.postStart?.exec?.command,
          lifecycle?.preStop?.exec?.command,
        ])
        .map((words) =>
          wordsOf(words)
            .map((word) => parseScript(word).text)
            .join(' '),
        ),
      ...[...shellFiles, ...codeFiles].map(codeOf),
    ].filter((text) => text !== ''),
  }
}

/** Whether a pod gets a file with this name, also from a Secret or under another key. */
export function mountsFile({ files, mountPaths }: PodConfig, name: string): boolean {
  return (
    files.some((file) => file.name === name) ||
    mountPaths.some((path) => posix.basename(path) === name)
  )
}

/** Whether a pod starts such a server itself, so that no entry point turns variables into settings. */
export function skipsEntryPoint({ commands }: PodConfig, program: RegExp): boolean {
  const starts = commands.filter((one) => !one.isInit && program.test(one.program))
  return starts.some(({ hasEntryPoint }) => !hasEntryPoint)
}

/**
 * A file without its comments. Unless its name shows another language, it is read like a shell script.
 * MySQL and MariaDB run a comment that begins with `!` or `M!`.
 */
export function codeOf({ name, text }: ConfigFile): string {
  return CODE_FILE.test(name)
    ? withoutComments(text.replaceAll(/(?<!\S)\/\*(?!M?!)[^]*?\*\//g, ''))
    : parseScript(text).text
}

/** No API server has checked the objects of a file. */
export function wordsOf(value: unknown): string[] {
  return [value]
    .flat()
    .flatMap((word) => (/^(string|number|boolean)$/.test(typeof word) ? [String(word)] : []))
}

export function mountedFiles(
  spec: V1PodTemplateSpec['spec'],
  configMaps: ConfigMaps,
): ConfigFile[] {
  const mounts = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].flatMap(
    ({ volumeMounts = [] }) => volumeMounts,
  )
  return (spec?.volumes ?? []).flatMap((volume) => {
    const subPaths = mounts
      .filter(({ name }) => name === volume.name)
      .map(({ subPath }) => wordsOf(subPath).join())
    const isMounted = (path: string): boolean =>
      subPaths.length === 0 ||
      subPaths.some((one) => one === '' || `${path}/`.startsWith(posix.join(one, '/')))
    return [volume, ...(volume.projected?.sources ?? [])].flatMap(
      ({ configMap: { name, items } = {} }) => {
        const data = (name === undefined ? undefined : configMaps(name)) ?? {}
        const keys = Object.keys(data).toSorted()
        return (
          Array.isArray(items) && items.length > 0 ? items : keys.map((key) => ({ key, path: key }))
        )
          .filter(({ path }) => isMounted(posix.normalize(wordsOf(path).join())))
          .map(({ key, path }) => ({
            name: posix.basename(wordsOf(path).join()),
            text: data[key] ?? '',
          }))
      },
    )
  })
}

/** What a container starts. `file` is the mounted script that does it. */
function startOf(
  container: V1Container,
  mounted: readonly ConfigFile[],
  configMaps: ConfigMaps,
): Pick<PodConfig, 'variables' | 'commands'> & { file?: ConfigFile | undefined } {
  const given = variablesOf(container, configMaps)
  const variables = [...given].map(([name, value]) => ({ name, ...parsed(value) }))
  const words = [container.command, container.args].flatMap(wordsOf)
  const image = imageOf(container)
  const own = commandOf(parsed(words.map((word) => expanded(word, given))), image)
  const isShell = SHELL.test(own.program)
  const operand = isShell ? own.value.find((word) => !/^([-+]|pipefail$)/.test(word)) : own.program
  // An inline script may end with the name of a file that is no script.
  const isPath = !/\s/.test(operand?.trim() ?? '')
  const file = mounted.find(
    ({ name, text }) =>
      name === posix.basename(operand?.trim() ?? '') &&
      (isPath || SHELL_FILE.test(name) || text.startsWith('#!')),
  )
  const text = file?.text ?? (isShell ? operand : undefined)
  if (text === undefined) {
    const hasEntryPoint = own.hasEntryPoint === true || wordsOf(container.command).length === 0
    return { variables, commands: [{ ...own, hasEntryPoint }] }
  }
  const script = parseScript(text)
  // A script that passes its arguments on is an entry point.
  const passed =
    file && /\$\{?@/.test(script.text) ? own.value.filter((word) => word !== operand) : []
  return {
    variables: [...variables, ...exportsOf(script)],
    commands: [
      ...commandsOf(script, image),
      ...(passed[0] ? [commandOf(parsed(passed), image)] : []),
    ],
    file,
  }
}

export function variablesOf(
  { env = [], envFrom = [] }: V1Container,
  configMaps: ConfigMaps,
): Map<string, string> {
  const variables = new Map<string, string>()
  for (const { prefix = '', configMapRef } of envFrom) {
    for (const [key, value] of Object.entries(configMaps(configMapRef?.name ?? '') ?? {}))
      variables.set(prefix + key, value)
  }
  for (const { name, value, valueFrom } of env) {
    const { configMapKeyRef: ref, fieldRef } = valueFrom ?? {}
    const fromMap = ref && configMaps(ref.name ?? '')?.[ref.key]
    const origin = `$(${fieldRef?.fieldPath ?? ''})`
    const text = valueFrom ? (fromMap ?? origin) : expanded(wordsOf(value).join(), variables)
    variables.set(wordsOf(name).join(), text)
  }
  return variables
}

/** Kubernetes puts the value of `X` in the place of `$(X)`. */
function expanded(text: string, variables: ReadonlyMap<string, string>): string {
  return text.replaceAll(/\$\((\w+)\)/g, (whole, name: string) => variables.get(name) ?? whole)
}

function commandOf({ value: words, source }: Fact<readonly string[]>, image: string): Command {
  let at = 0
  let hasEntryPoint = false
  for (let word = words[0]; word !== undefined; word = words[at]) {
    const name = posix.basename(word)
    const isEntryPoint = /(^|docker-)entrypoint(\.sh)?$/.test(name) && at < words.length - 1
    const own = isEntryPoint || ASSIGNMENT.test(word) ? 0 : WRAPPERS.get(name)
    if (own === undefined) break
    hasEntryPoint ||= isEntryPoint
    at += own + 1
    if (name !== 'numactl') continue
    while (words[at]?.startsWith('-')) at += /^-[imNCp]$/.test(words[at] ?? '') ? 2 : 1
  }
  const [first = '-', ...args] = words.slice(at)
  return first.startsWith('-')
    ? { program: image, value: words.slice(at), source, hasEntryPoint: true }
    : { program: posix.basename(first), value: args, source, hasEntryPoint }
}

/** The arguments of a program are certain only if the script always starts it, and in one place. */
function commandsOf({ commands }: Script, image: string): Command[] {
  const all = commands
    .filter(({ words }) => !words.every((word) => ASSIGNMENT.test(word)))
    .map(({ words, isAlwaysRun }) => commandOf((isAlwaysRun ? parsed : guessed)(words), image))
  return [...Map.groupBy(all, ({ program }) => program).values()].flatMap((same) =>
    same.length === 1 ? same : same.map((command) => ({ ...command, ...guessed(command.value) })),
  )
}

/** A variable is certain only if the script always sets it, in one place, and exports it. */
function exportsOf({ commands }: Script): Variable[] {
  const exported = new Set(
    commands
      .filter(({ words, isAlwaysRun }) => isAlwaysRun && words[0] === 'export')
      .flatMap(({ words }) => words.map((word) => word.split('=')[0])),
  )
  const assignments = commands.flatMap(({ words, isAlwaysRun }) =>
    words
      .slice(words[0] === 'export' ? 1 : 0, words[0] === 'export' ? undefined : 1)
      .flatMap((word) => {
        const [, name, value = ''] = ASSIGNMENT.exec(word) ?? []
        return name === undefined ? [] : [{ name, value, isAlwaysRun }]
      }),
  )
  return [...Map.groupBy(assignments, ({ name }) => name).values()].flatMap((same) =>
    same.map(({ name, value, isAlwaysRun }) => ({
      name,
      ...(isAlwaysRun && same.length === 1 && exported.has(name) ? parsed : guessed)(value),
    })),
  )
}
