import { posix } from 'node:path'
import type { V1Container, V1EnvVar, V1PodTemplateSpec } from '@kubernetes/client-node'
import { type Fact, guessed, parsed } from '../../../base/model/fact.ts'
import { isInside } from '../../../cluster/kube/mounts.ts'
import { Configuration } from '../../../discovery/server-config/configuration.ts'
import { repositoryOf } from '../../../discovery/server-config/ignored-variables.ts'
import {
  type ConfigMaps,
  filesOf,
  type PodConfig,
  podConfigOf,
  scriptOf,
  skipsEntryPoint,
  variablesOf,
  wordsOf,
} from '../../../discovery/server-config/pod-config.ts'
import { lineOf, type ShellCommand } from '../../../discovery/server-config/shell/script.ts'
import { configMapsOf } from '../../../discovery/topology/settings.ts'

export const OFFICIAL_IMAGE = 'library/cassandra'
/** Where that image keeps its data. */
export const STORAGE = '/var/lib/cassandra'

/** Programs that leave the content of a file as it is. */
const HARMLESS = /^(|chown|chmod|mkdir|ls|test|grep|export|cassandra|docker-entrypoint\.sh)$/

/** One of Cassandra's files, as it is when the image's entry point begins. */
export interface StartFile {
  /** Undefined for the image's own file. */
  readonly text: string | undefined
  /** The file, and the commands that edit it. */
  readonly config: Configuration
  /** Set if it may have any content. */
  readonly isUnknown: boolean
  /** The text of the commands that edit it, in lower case. */
  readonly edits: string
  /** Whether the entry point writes its variables into it. */
  readonly takesVariables: boolean
  /** Whether it is mounted from a ConfigMap or a Secret right where the image has its own. */
  readonly isReadOnly: boolean
}

/** The variables and files with which one pod of a StatefulSet starts Cassandra. */
export class PodStart {
  readonly pod: V1PodTemplateSpec
  readonly container: V1Container
  readonly isOfficial: boolean
  readonly config: PodConfig
  /** What runs before the server, also in init containers. */
  readonly commands: readonly ShellCommand[]
  readonly #variables = new Map<string, Fact<string>>()
  readonly #isPartlyUnread: boolean

  /** @param pod has the name, the namespace and the labels of this very pod */
  constructor(pod: V1PodTemplateSpec, server: V1Container, configMaps: ConfigMaps) {
    const container = withFields(server, pod)
    const spec = Object.assign({}, pod.spec, { containers: [container] })
    this.pod = pod
    this.container = container
    this.isOfficial = repositoryOf(container) === OFFICIAL_IMAGE
    this.config = podConfigOf('', { spec }, configMaps)
    this.commands = new Configuration([this.config])
      .shellCommands('start')
      .filter(({ isCall }) => !isCall)
    const given = variablesOf(container, configMaps)
    const words = [container.command, container.args].flatMap(wordsOf)
    const script = scriptOf(words, filesOf(container, spec, configMaps), given)
    this.#isPartlyUnread =
      !script.isUnderstood ||
      script.commands.some(
        ({ program, isCall }) => !isCall && /^(\.|source|eval)$/.test(program),
      ) ||
      configMapsOf({ spec }).some((name) => !configMaps(name))
    this.#follow(given, script.commands)
  }

  /** Undefined if it is empty or not set. */
  variable(name: string): Fact<string> | undefined {
    const fact = this.#variables.get(name)
    return fact?.value === '' ? undefined : fact
  }

  /** A system property of the JVM. */
  option(name: string): string | undefined {
    const lines = [
      ...Array.from(this.#variables.values(), ({ value }) => value),
      ...this.commands.map(lineOf),
    ]
    return new RegExp(`-D${RegExp.escape(name)}=(\\S+)`).exec(lines.join(' '))?.[1]
  }

  /** @param option the system property that names another place for the file */
  file(name: string, option: string): StartFile {
    const { filesByPath, files } = this.config
    const folder = this.variable('CASSANDRA_CONF')?.value ?? '/etc/cassandra'
    const usual = posix.join(folder, name)
    const path = this.option(option)?.replace(/^file:\/*/, '/') ?? usual
    const naming = this.commands.filter(
      (one) =>
        !HARMLESS.test(one.program) &&
        [...one.args, ...one.redirects].some((word) => word.endsWith(name)),
    )
    const [copies, edits] = [naming.filter(isCopy), naming.filter((one) => !isCopy(one))]
    const isMounted = (this.container.volumeMounts ?? []).some(({ mountPath }) =>
      isInside(path, mountPath),
    )
    const copiesAll = this.commands.some(
      (one) => isCopy(one) && one.args.some((word) => /\*|^-\w*[rRa]/.test(word)),
    )
    const mayBeReplaced = naming.length > 0 || copiesAll || isMounted || !this.isOfficial
    const text =
      [path, ...copies.flatMap(({ args }) => args)]
        .map((one) => filesByPath.get(one))
        .find((one) => one !== undefined) ??
      (mayBeReplaced ? files.find((one) => one.name === name)?.text : undefined)
    const scripts = edits.map(lineOf)
    const isAnother = copies.length > 0 || isMounted || path !== usual || !this.isOfficial
    return {
      text,
      config: new Configuration([
        {
          ...this.config,
          variables: [],
          scripts,
          files: text === undefined ? [] : [{ name, text }],
        },
      ]),
      isUnknown:
        this.#isPartlyUnread || (text === undefined && isAnother) || !edits.every(isSpeltOut),
      edits: scripts.join('\n').toLowerCase(),
      takesVariables: path === usual && !skipsEntryPoint(this.config, /^cassandra$/),
      isReadOnly: filesByPath.has(usual),
    }
  }

  #follow(given: ReadonlyMap<string, string>, commands: readonly ShellCommand[]): void {
    const set = (name: string, value: string, isSure = true): void => {
      this.#variables.set(name, (isSure && !/[$`]/.test(value) ? parsed : guessed)(value))
    }
    for (const [name, value] of given) set(name, value)
    const exported = commands.flatMap(({ program, args }) => (program === 'export' ? args : []))
    for (const { assignments, program, when, loop, isCaptured } of commands) {
      if (when === false || isCaptured) continue
      for (const { name, value } of assignments) {
        const isPassedOn = program !== '' || given.has(name) || exported.includes(name)
        set(name, value, isPassedOn && when === true && !loop)
      }
    }
  }
}

function isCopy({ program }: ShellCommand): boolean {
  return program === 'cp' || program === 'install'
}

/** Whether the text of a command shows all that it changes. */
function isSpeltOut({ program, documents }: ShellCommand): boolean {
  return /^(sed|echo|printf)$/.test(program) || (program === 'cat' && documents.length > 0)
}

/** Puts in the values that a container takes from its pod. */
function withFields(container: V1Container, { metadata }: V1PodTemplateSpec): V1Container {
  const { name = '', namespace = '', labels = {} } = metadata ?? {}
  const fields = new Map([
    ['metadata.name', name],
    ['metadata.namespace', namespace],
    ...Object.entries(labels).map(([key, value]) => [`metadata.labels['${key}']`, value] as const),
  ])
  const env = (container.env ?? []).map((one): V1EnvVar => {
    const value = fields.get(one.valueFrom?.fieldRef?.fieldPath ?? '')
    return value === undefined ? one : { name: one.name, value }
  })
  return Object.assign({}, container, { env: [{ name: 'HOSTNAME', value: name }, ...env] })
}
