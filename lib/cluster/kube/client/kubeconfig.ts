import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { delimiter, dirname, resolve, sep } from 'node:path'
import type { Cluster, User } from '@kubernetes/client-node'
import { z } from 'zod'
import { PreflightError } from '../../../base/model/errors.ts'
import { isErrno } from '../../../base/std/errno.ts'
import { decode, readYaml } from '../yaml/read-yaml.ts'
import { shellWord } from '../../../base/std/shell-word.ts'

const text = z.string().nullish()
const flag = z.boolean().nullish()
/** Go reads a missing text as an empty one. */
const textOrEmpty = text.transform((value) => value ?? '')

/** kubectl reads a missing part as an empty one, and minds that only in the context that it uses. */
function orEmpty<Schema extends z.ZodType>(schema: Schema): z.ZodType<z.output<Schema>> {
  return z.preprocess((value) => value ?? {}, schema)
}

const clusterSchema = z.looseObject({
  server: text,
  'certificate-authority': text,
  'certificate-authority-data': text,
  'insecure-skip-tls-verify': flag,
  'tls-server-name': text,
  'proxy-url': text,
  extensions: z
    .array(orEmpty(z.looseObject({ name: text, extension: z.unknown().optional() })))
    .nullish(),
})

const execSchema = z.looseObject({
  apiVersion: text,
  command: textOrEmpty,
  args: z.array(textOrEmpty).nullish(),
  env: z.array(orEmpty(z.looseObject({ name: textOrEmpty, value: textOrEmpty }))).nullish(),
  installHint: text,
  provideClusterInfo: flag,
  interactiveMode: text,
})

/** The command that gives a user's credentials. */
export type ExecEntry = z.infer<typeof execSchema>

const userSchema = z.looseObject({
  token: text,
  tokenFile: text,
  username: text,
  password: text,
  'client-certificate': text,
  'client-certificate-data': text,
  'client-key': text,
  'client-key-data': text,
  as: text,
  exec: execSchema.nullish(),
  'auth-provider': z.looseObject({ name: textOrEmpty }).nullish(),
})

const contextSchema = z.looseObject({ cluster: text, user: text })

const fileSchema = z.looseObject({
  clusters: z
    .array(orEmpty(z.looseObject({ name: textOrEmpty, cluster: orEmpty(clusterSchema) })))
    .nullish(),
  users: z
    .array(orEmpty(z.looseObject({ name: textOrEmpty, user: userSchema.nullish() })))
    .nullish(),
  contexts: z
    .array(orEmpty(z.looseObject({ name: textOrEmpty, context: orEmpty(contextSchema) })))
    .nullish(),
})

/**
 * Fields of a user's entry for which client-node has no header. Without them the rights would
 * differ from kubectl's.
 */
const NOT_SENT = ['as-uid', 'as-groups', 'as-user-extra'] as const

const INTERACTIVE_MODES = new Set(['', 'Never', 'IfAvailable', 'Always'])

/**
 * The name of the extension in which a cluster has settings for its users' plugins, by the
 * standard.
 */
const PLUGIN_EXTENSION = 'client.authentication.k8s.io/exec'

/** A context with its cluster and its user. The content of the files that they name is included. */
export interface ContextEntry {
  readonly cluster: Cluster
  readonly user: User
  /** Undefined if the user's credentials don't come from a command. */
  readonly exec: ExecEntry | undefined
  /**
   * The facts about the cluster for a command that asks for them; the standard's `spec.cluster`.
   */
  readonly execCluster: object
}

interface Merged {
  readonly clusters: Map<string, z.infer<typeof clusterSchema>>
  readonly users: Map<string, z.infer<typeof userSchema>>
  readonly contexts: Map<string, z.infer<typeof contextSchema>>
}

/**
 * The same kubeconfig with absolute paths, which are valid in every folder.
 *
 * @param kubeconfig a path, or several in the form of KUBECONFIG
 */
export function absoluteKubeconfig(kubeconfig: string): string {
  return filesOf(kubeconfig).join(delimiter)
}

/** A sentence that names the contexts to choose from. */
export async function contextsHint(kubeconfig: string): Promise<string> {
  const found = await readFiles(kubeconfig).catch(() => undefined)
  if (!found) return `The kubeconfig ${kubeconfig} can't be read.`
  return `The contexts are: ${[...found.contexts.keys()].join(', ') || 'none'}.`
}

/**
 * Reads a context by kubectl's rules. If several files have an entry of the same name, the first
 * wins. Missing files are ignored. Relative paths start at the folder of their own file.
 *
 * @param kubeconfig a path, or several in the form of KUBECONFIG
 * @throws PreflightError when it can't be read, or doesn't have everything that the context needs
 */
export async function readContext(kubeconfig: string, context: string): Promise<ContextEntry> {
  const { clusters, users, contexts } = await readFiles(kubeconfig)
  const found = contexts.get(context)
  if (found === undefined) {
    throw new PreflightError(`The kubeconfig ${kubeconfig} has no context ${context}.`, {
      hint: `It has: ${[...contexts.keys()].join(', ') || 'none'}.`,
    })
  }
  const cluster = clusters.get(found.cluster ?? '')
  const user = found.user ? users.get(found.user) : {}
  const missing = cluster === undefined ? `cluster ${found.cluster}` : `user ${found.user}`
  if (cluster === undefined || user === undefined) {
    throw new PreflightError(
      `The context ${context} wants the ${missing}, which isn't in the kubeconfig ${kubeconfig}.`,
      { hint: `kubectl --context ${shellWord(context)} get nodes should work first.` },
    )
  }
  if (!cluster.server || !URL.canParse(cluster.server)) {
    throw new PreflightError(
      `The cluster ${found.cluster} of the kubeconfig ${kubeconfig} has no server with an address like https://host:6443.`,
    )
  }
  if (user.exec?.command === '') {
    throw new PreflightError(
      `The user ${found.user} of the kubeconfig ${kubeconfig} has an exec without a command.`,
    )
  }
  if (!INTERACTIVE_MODES.has(user.exec?.interactiveMode ?? '')) {
    throw new PreflightError(
      `The user ${found.user} of the kubeconfig ${kubeconfig} has an unknown interactiveMode.`,
      {
        hint: 'Choose from: Never, IfAvailable, Always.',
      },
    )
  }
  const unsent = NOT_SENT.find((key) => Object.keys(user[key] ?? {}).length > 0)
  if (unsent !== undefined) {
    throw new PreflightError(`The user ${found.user} has ${unsent}, which zonefall can't send.`, {
      hint: 'Name a context whose user acts as nobody else, or has `as` alone.',
    })
  }
  if (cluster['tls-server-name'] && cluster['proxy-url']?.startsWith('socks')) {
    throw new PreflightError(
      `The cluster ${found.cluster} has a tls-server-name and a SOCKS proxy, which zonefall can't use together.`,
      { hint: 'Use an HTTP proxy, or a server address that its certificate is for.' },
    )
  }
  const caData = await contentOf(cluster, 'certificate-authority')
  const readUser = await userOf(found.user ?? '', user)
  const { token, username, certData } = readUser
  return {
    cluster: {
      name: found.cluster ?? '',
      server: cluster.server.replace(/\/+$/, ''),
      skipTLSVerify: cluster['insecure-skip-tls-verify'] ?? false,
      ...(caData === undefined ? {} : { caData }),
      ...(cluster['tls-server-name'] ? { tlsServerName: cluster['tls-server-name'] } : {}),
      ...(cluster['proxy-url'] ? { proxyUrl: cluster['proxy-url'] } : {}),
    },
    user: readUser,
    // Like kubectl, don't call the command if the entry has credentials of its own.
    exec: token || username || certData ? undefined : (user.exec ?? undefined),
    execCluster: {
      server: cluster.server,
      'tls-server-name': cluster['tls-server-name'] ?? undefined,
      'insecure-skip-tls-verify': cluster['insecure-skip-tls-verify'] ?? undefined,
      'certificate-authority-data': caData,
      'proxy-url': cluster['proxy-url'] ?? undefined,
      config: cluster.extensions?.find(({ name }) => name === PLUGIN_EXTENSION)?.extension,
    },
  }
}

async function userOf(name: string, entry: z.infer<typeof userSchema>): Promise<User> {
  const [certData, keyData, fileToken] = await Promise.all([
    contentOf(entry, 'client-certificate'),
    contentOf(entry, 'client-key'),
    entry.tokenFile ? readNamed('tokenFile', entry.tokenFile) : undefined,
  ])
  const token = fileToken?.toString('utf8').trim() || entry.token
  return {
    name,
    ...(certData === undefined ? {} : { certData }),
    ...(keyData === undefined ? {} : { keyData }),
    ...(token ? { token } : {}),
    ...(entry.username ? { username: entry.username, password: entry.password ?? '' } : {}),
    ...(entry.as ? { impersonateUser: entry.as } : {}),
    ...(entry.exec ? { exec: entry.exec } : {}),
    ...(entry['auth-provider'] ? { authProvider: entry['auth-provider'] } : {}),
  }
}

/** `KEY-data`, or the content of the file that `KEY` names, in base 64. */
async function contentOf<K extends string>(
  entry: Partial<Record<K | `${K}-data`, unknown>>,
  key: K,
): Promise<string | undefined> {
  const data = entry[`${key}-data`]
  if (typeof data === 'string' && data !== '') return data
  const path = entry[key]
  if (typeof path !== 'string' || path === '') return undefined
  return (await readNamed(key, path)).toString('base64')
}

async function readNamed(key: string, path: string): Promise<Buffer> {
  try {
    return await readFile(path)
  } catch (error) {
    throw new PreflightError(`The ${key} ${path}, which the kubeconfig names, can't be read.`, {
      cause: error,
      hint: 'A relative path counts from the folder of the kubeconfig.',
    })
  }
}

async function readFiles(kubeconfig: string): Promise<Merged> {
  const merged: Merged = { clusters: new Map(), users: new Map(), contexts: new Map() }
  const unread = (path: string, cause: unknown): PreflightError =>
    new PreflightError(`The kubeconfig ${path} can't be read.`, {
      cause,
      hint: 'Name another with --kubeconfig or KUBECONFIG.',
    })
  let absence: unknown
  let isAnyThere = false
  for (const path of filesOf(kubeconfig)) {
    let content: string
    try {
      content = decode(await readFile(path), path, () => undefined)
    } catch (error) {
      if (!isErrno(error, 'ENOENT')) throw unread(path, error)
      absence = error
      continue
    }
    isAnyThere = true
    merge(merged, content, path)
  }
  if (!isAnyThere) throw unread(kubeconfig, absence)
  return merged
}

/** Adds the entries that no earlier file has. */
function merge({ clusters, users, contexts }: Merged, content: string, path: string): void {
  let file: z.infer<typeof fileSchema>
  try {
    file = fileSchema.parse(readYaml(content, path)[0]?.value ?? {})
  } catch (error) {
    throw new PreflightError(`The file ${path} is not a kubeconfig.`, {
      cause:
        error instanceof z.ZodError
          ? new Error(
              error.issues
                .map(
                  ({ path, message }) => `${z.core.toDotPath(path) || 'its content'}: ${message}`,
                )
                .join('; '),
            )
          : error,
      hint: 'Name another with --kubeconfig or KUBECONFIG.',
    })
  }
  const from = (named: string | null | undefined): string | undefined =>
    named ? resolve(dirname(path), named) : undefined
  for (const { name, cluster } of file.clusters ?? []) {
    if (clusters.has(name)) continue
    const authority = from(cluster['certificate-authority'])
    clusters.set(name, { ...cluster, 'certificate-authority': authority })
  }
  for (const { name, user } of file.users ?? []) {
    if (users.has(name)) continue
    const { exec } = user ?? {}
    users.set(name, {
      ...user,
      'client-certificate': from(user?.['client-certificate']),
      'client-key': from(user?.['client-key']),
      tokenFile: from(user?.tokenFile),
      // A plain name is searched on PATH.
      exec: exec?.command.includes(sep) ? { ...exec, command: from(exec.command) ?? '' } : exec,
    })
  }
  for (const { name, context } of file.contexts ?? []) {
    if (!contexts.has(name)) contexts.set(name, context)
  }
}

/**
 * The files of a kubeconfig. `--kubeconfig` names one file, whatever characters its name has.
 * KUBECONFIG may name several.
 */
function filesOf(kubeconfig: string): string[] {
  const paths = existsSync(kubeconfig) ? [kubeconfig] : kubeconfig.split(delimiter)
  return paths.filter((path) => path !== '').map((path) => resolve(path))
}
