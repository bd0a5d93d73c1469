import { posix } from 'node:path'
import type { V1Container, V1PodTemplateSpec, V1Volume } from '@kubernetes/client-node'
import { type Fact, guessed, parsed } from '../../base/model/fact.ts'
import { isIgnored } from './ignored-variables.ts'
import { withoutComments } from './in-text.ts'
import { parseScript } from './shell.ts'
import { isEntryPoint, isShellFile, withoutWrappers } from './shell/programs.ts'
import type { Script } from './shell/script.ts'
import { withoutShellComments } from './shell/words.ts'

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

/** `mounted` is a file that nothing was seen to run, although its image may. */
export type ScriptRole = 'start' | 'postStart' | 'preStop' | 'probe' | 'mounted'

/** The scripts that may set a server up. */
export const SETUP_ROLES: readonly ScriptRole[] = ['start', 'postStart', 'mounted']

export interface PodScript extends Script {
  readonly role: ScriptRole
}

/** How the containers of a workload are started. It may hold passwords: never print it. */
export interface PodConfig {
  readonly workload: string
  readonly labels: Readonly<Record<string, string>>
  readonly containers: readonly string[]
  /** The ports that its containers declare. */
  readonly ports: readonly number[]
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
  /** The mounted scripts in other languages than the shell's, without their comments. */
  readonly codeFiles: readonly ConfigFile[]
  /** All files from ConfigMaps, each under the path at which a container sees it. Init containers are left out. */
  readonly filesByPath: ReadonlyMap<string, string>
  readonly shellScripts: readonly PodScript[]
  /** The text of the scripts that may set a server up, in any language. A match in it is only a guess. */
  readonly scripts: readonly string[]
}

/** The data of a ConfigMap; undefined if it was not read. */
export type ConfigMaps = (name: string) => Readonly<Record<string, string>> | undefined

const CODE_FILE = /\.(?:[cs]ql|m?js|py)$/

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
  const started = all.map((container) => ({ container, ...startOf(container, spec, configMaps) }))
  const called = started.flatMap(({ scripts }) => scripts)
  const others = mounted.filter(
    (file) =>
      !started.some(({ files }) =>
        files.some(({ name, text }) => name === file.name && text === file.text),
      ),
  )
  const shellFiles = others.filter(({ name, text }) => isShellFile(name, text))
  const codeFiles = others.filter((file) => isOtherCode(file))
  const shellScripts = [
    ...called,
    ...shellFiles.map(({ text }): PodScript =>
      Object.assign({}, parseScript(text, { files: byName(mounted) }), {
        role: 'mounted' as const,
      }),
    ),
  ]
  const setUp = shellScripts.filter(({ role }) => SETUP_ROLES.includes(role))
  const texts = [...setUp, ...others].map(({ text }) => text)
  const variables = started.flatMap((one) =>
    one.variables.filter(
      ({ name }) =>
        !isIgnored(one.container, name) ||
        !one.commands.some(({ hasEntryPoint }) => hasEntryPoint) ||
        texts.some((text) => text.includes(name)),
    ),
  )
  const mountPaths = all.flatMap(({ volumeMounts = [] }) =>
    volumeMounts.flatMap(({ mountPath }) => wordsOf(mountPath)),
  )
  const paths = [...mountPaths, ...containers.flatMap(({ image }) => wordsOf(image))]
  return {
    workload,
    labels: metadata?.labels ?? {},
    containers: containers.map(({ name }) => name),
    ports: containers.flatMap(({ ports = [] }) => ports.map(({ containerPort }) => containerPort)),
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
    files: others.filter((file) => !shellFiles.includes(file) && !codeFiles.includes(file)),
    codeFiles: codeFiles.map((file) => ({ name: file.name, text: codeOf(file) })),
    filesByPath: filesByPath(spec, configMaps),
    shellScripts,
    scripts: [...setUp.map(({ text }) => text), ...codeFiles.map(codeOf)].filter(
      (text) => text !== '',
    ),
  }
}

/** Whether a file is a script in another language than the shell's. */
function isOtherCode({ name, text }: ConfigFile): boolean {
  return !isShellFile(name, text) && (CODE_FILE.test(name) || text.startsWith('#!'))
}

function byName(files: readonly ConfigFile[]): Map<string, string> {
  return new Map(files.map(({ name, text }) => [name, text]))
}

/** Each value that a script may give to a variable. */
export function assignedIn({ shellScripts }: PodConfig): Variable[] {
  const all = shellScripts
    .flatMap(({ role, commands }) => (SETUP_ROLES.includes(role) ? commands : []))
    .flatMap(({ assignments }) => assignments)
    .map(({ name, value }): [string, Variable] => [`${name}=${value}`, { name, ...guessed(value) }])
  return [...new Map(all).values()]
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
    : withoutShellComments(text)
}

/** No API server has checked the objects of a file. */
export function wordsOf(value: unknown): string[] {
  return [value]
    .flat()
    .flatMap((word) => (/^(string|number|boolean)$/.test(typeof word) ? [String(word)] : []))
}

function mountedFiles(spec: V1PodTemplateSpec['spec'], configMaps: ConfigMaps): ConfigFile[] {
  const mounts = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].flatMap(
    ({ volumeMounts = [] }) => volumeMounts,
  )
  return (spec?.volumes ?? []).flatMap((volume) => {
    const subPaths = mounts
      .filter(({ name }) => name === volume.name)
      .map(({ subPath }) => wordsOf(subPath).join())
    const isMounted = (path: string): boolean =>
      subPaths.some((one) => one === '' || `${path}/`.startsWith(posix.join(one, '/')))
    return filesIn(volume, configMaps)
      .filter(({ path }) => isMounted(path))
      .map(({ path, text }) => ({ name: posix.basename(path), text }))
  })
}

function filesByPath(spec: V1PodTemplateSpec['spec'], configMaps: ConfigMaps): Map<string, string> {
  const mounts = (spec?.containers ?? []).flatMap(({ volumeMounts = [] }) => volumeMounts)
  return new Map(
    mounts.flatMap(({ name, mountPath, subPath }) =>
      (spec?.volumes ?? [])
        .filter((volume) => volume.name === name)
        .flatMap((volume) => filesIn(volume, configMaps))
        .flatMap(({ path, text }): [string, string][] => {
          const inMount = posix.relative(`/${wordsOf(subPath).join()}`, `/${path}`)
          if (inMount.split('/')[0] === '..') return []
          return [[posix.join(wordsOf(mountPath).join(), inMount), text]]
        }),
    ),
  )
}

/** The files that a volume takes from ConfigMaps, with their paths in it. */
function filesIn(volume: V1Volume, configMaps: ConfigMaps): { path: string; text: string }[] {
  return [volume, ...(volume.projected?.sources ?? [])].flatMap(
    ({ configMap: { name, items } = {} }) => {
      const data = (name === undefined ? undefined : configMaps(name)) ?? {}
      const keys = Object.keys(data).toSorted()
      return (
        Array.isArray(items) && items.length > 0 ? items : keys.map((key) => ({ key, path: key }))
      ).map(({ key, path }) => ({
        path: posix.normalize(wordsOf(path).join()),
        text: data[key] ?? '',
      }))
    },
  )
}

/** The files that a container may run. Of two with one name, that of its own volume counts. */
export function filesOf(
  container: V1Container,
  spec: V1PodTemplateSpec['spec'],
  configMaps: ConfigMaps,
): Map<string, string> {
  const volumes = (spec?.volumes ?? []).filter(({ name }) =>
    container.volumeMounts?.some((mount) => mount.name === name),
  )
  const own = mountedFiles({ containers: [container], volumes }, configMaps)
  return byName([...mountedFiles(spec, configMaps), ...own])
}

/** Parses a command line of a container, and the scripts that it runs. */
export function scriptOf(
  command: unknown,
  files: ReadonlyMap<string, string>,
  variables: ReadonlyMap<string, string>,
): Script {
  return parseScript(
    wordsOf(command).map((word) => withReferences(word, variables)),
    { files, variables },
  )
}

/** What a container runs. `files` are the mounted scripts among that. */
function startOf(
  container: V1Container,
  spec: V1PodTemplateSpec['spec'],
  configMaps: ConfigMaps,
): Pick<PodConfig, 'variables' | 'commands' | 'files'> & { scripts: PodScript[] } {
  const { command, args, lifecycle, startupProbe, livenessProbe, readinessProbe } = container
  const given = variablesOf(container, configMaps)
  const files = filesOf(container, spec, configMaps)
  const read = (role: ScriptRole, words: unknown): PodScript => ({
    role,
    ...scriptOf(words, files, given),
  })
  const start = read('start', [command, args].flatMap(wordsOf))
  const { exec, httpGet } = lifecycle?.preStop ?? {}
  const scripts = [
    start,
    read('postStart', lifecycle?.postStart?.exec?.command),
    read('preStop', httpGet ? ['curl', httpGet.path] : exec?.command),
    ...[startupProbe, livenessProbe, readinessProbe].map((one) =>
      read('probe', one?.exec?.command),
    ),
  ]
  const [first] = start.commands
  const own = commandOf(parsed(first?.words ?? []), imageOf(container))
  const hasEntryPoint = own.hasEntryPoint === true || wordsOf(command).length === 0
  return {
    variables: [
      ...Array.from(given, ([name, value]) => ({
        name,
        ...(mayReplace(start, name, value) ? guessed : parsed)(value),
      })),
      ...exportsOf(start),
    ],
    commands: first?.isCall ? commandsOf(start, imageOf(container)) : [{ ...own, hasEntryPoint }],
    files: scripts.flatMap((one) =>
      Array.from(one.files, (name) => ({ name, text: files.get(name) ?? '' })),
    ),
    scripts,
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
    const text = valueFrom ? (fromMap ?? origin) : withReferences(wordsOf(value).join(), variables)
    variables.set(wordsOf(name).join(), text)
  }
  return variables
}

/** Kubernetes puts the value of `X` in the place of `$(X)`. */
function withReferences(text: string, variables: ReadonlyMap<string, string>): string {
  return text.replaceAll(/\$\((\w+)\)/g, (whole, name: string) => variables.get(name) ?? whole)
}

function commandOf({ value, source }: Fact<readonly string[]>, image: string): Command {
  const words = withoutWrappers(value)
  const [first = '-', ...args] = words
  if (isEntryPoint(first) && args.length > 0)
    return { ...commandOf({ value: args, source }, image), hasEntryPoint: true }
  return first.startsWith('-')
    ? { program: image, value: words, source, hasEntryPoint: true }
    : { program: posix.basename(first), value: args, source, hasEntryPoint: false }
}

/** The arguments of a program are certain only if the script always starts it, and in one place. */
function commandsOf({ commands }: Script, image: string): Command[] {
  const all = commands
    .filter(({ program, isCall, isCaptured }) => program !== '' && !isCall && !isCaptured)
    .map(({ words, isAlwaysRun }) => commandOf((isAlwaysRun ? parsed : guessed)(words), image))
  return [...Map.groupBy(all, ({ program }) => program).values()].flatMap((same) =>
    same.length === 1 ? same : same.map((command) => ({ ...command, ...guessed(command.value) })),
  )
}

/** Whether a script may unset a variable of its container, or give it an unrelated value. */
function mayReplace({ commands }: Script, name: string, value: string): boolean {
  return commands.some(
    ({ program, args, assignments }) =>
      (program === 'unset' && args.includes(name)) ||
      (program !== 'local' &&
        assignments.some(
          (one) => one.name === name && one.value !== value && !one.written.includes(name),
        )),
  )
}

/** A variable is certain only if the script always sets it, in one place, and exports it. */
function exportsOf({ commands }: Script): Variable[] {
  const exported = new Set(
    commands
      .filter(({ words, isAlwaysRun }) => isAlwaysRun && words[0] === 'export')
      .flatMap(({ words }) => words.map((word) => word.split('=')[0])),
  )
  const assignments = commands
    .filter(({ program, isCaptured }) => program !== 'local' && !isCaptured)
    .flatMap((one) =>
      one.assignments.map(({ name, written }) => ({
        name,
        value: written,
        isAlwaysRun: one.isAlwaysRun,
      })),
    )
  return [...Map.groupBy(assignments, ({ name }) => name).values()].flatMap((same) =>
    same.map(({ name, value, isAlwaysRun }) => ({
      name,
      ...(isAlwaysRun && same.length === 1 && exported.has(name) ? parsed : guessed)(value),
    })),
  )
}
