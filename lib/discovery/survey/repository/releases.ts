import { readFileSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import { addPublicName } from '../../../base/std/known-secrets.ts'
import { shellWord } from '../../../base/std/shell-word.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { isRecord, listAt, recordAt, textAt } from '../../../base/std/fields.ts'
import type { Install } from './gitops.ts'
import type { Kustomization } from './kustomization.ts'
import { printedParameter } from './parameters.ts'
import { isReadable } from '../../../cluster/manifests/repository/repository.ts'
import { fileOf, type Source, withoutLogin } from '../../../cluster/manifests/repository/source.ts'
import { reasonIn } from '../reason.ts'

/** A chart or a folder that the repository installs, but doesn't contain or can't render. */
export interface Release {
  /** Such as `HelmRelease`. */
  readonly kind: string
  readonly name: string
  readonly namespace: string | undefined
  /** The name of the chart or folder, without its repository and version. */
  readonly chart: string
  /** The URL or the alias of the chart's repository, where it is known. */
  readonly repository?: string | undefined
  readonly values: unknown
  readonly origin: string
  /** The name of the source that has it. */
  readonly source: string
  /** The shell command that prints its objects. */
  readonly command: string
  /** What the command lacks, such as `Secret db-values`. */
  readonly lacks: readonly string[]
  /** The user's reason why it need not be read. */
  readonly unreadAccepted?: string | undefined
}

export const ACCEPT_UNREAD = 'zonefall.io/accept-unread'

function reasonToAccept(object: unknown): string | undefined {
  return reasonIn(recordAt(object, 'metadata.annotations')[ACCEPT_UNREAD])
}

/** `mariadb` for `bitnami/mariadb`, `oci://example.com/mariadb:1.0` and `…/mariadb-10.5.0.tgz`. */
function chartName(chart: string): string {
  const last = chart.replace(/\/+$/, '').split('/').at(-1) ?? ''
  return last.replace(/([:@?].*|-v?\d+\.\d.*|\.tgz|\.git)$/, '')
}

/** Empty for a file that is unreadable, or too large for a helmfile or a `Chart.yaml`. */
function textOf(file: string): string {
  return isReadable(file) && statSync(file).size <= 2 ** 20 ? readFileSync(file, 'utf8') : ''
}

/** Parses values or a helmfile, which only have to be good enough to show what they install. */
function parseLoosely(text: string): unknown[] {
  try {
    const documents = parseAllDocuments(text, { uniqueKeys: false, logLevel: 'silent' })
    return documents.map((one): unknown => one.toJS({ maxAliasCount: 10_000 }))
  } catch {
    return []
  }
}

/** @param find looks up Flux's objects for repositories */
export function releaseOf(
  install: Install,
  source: Pick<Source, 'name' | 'command'>,
  find: (kind: string, name: string) => ManifestObject | undefined,
  root = '.',
): Release {
  const { by, name, namespace, path, sourceRef, helm } = install
  const origin = sourceRef && find(sourceRef.kind, sourceRef.name)?.object
  const url = withoutLogin(install.repository ?? textAt(origin, 'spec.url') ?? 'URL')
  const chart = install.chart ?? textAt(origin, 'spec.chart') ?? path
  const version =
    install.version ?? textAt(origin, 'spec.ref.tag') ?? textAt(origin, 'spec.ref.semver')
  const { kind = '' } = by.object
  const { inline, files = [], set = [], elsewhere = [] } = helm ?? {}
  const isChart =
    path === undefined ||
    kind === 'HelmRelease' ||
    inline !== undefined ||
    files.length + set.length > 0
  const words = [
    name,
    ...(path === undefined ? chartWords(chart, url, version) : [join('checkout', path)]),
    ...(namespace === undefined ? [] : ['--namespace', namespace]),
    ...files.flatMap((file) => (file.startsWith('/') ? ['--values', join(root, file)] : [])),
  ]
  // Argo CD keeps the URL of a repository in a Secret, but the command needs it.
  for (const word of [url, ...words]) addPublicName(word)
  const render = isChart
    ? helmCommand(install, source, words)
    : `kubectl kustomize ${shellWord(join('checkout', path))}`
  const shown = chart ?? (url === 'URL' ? sourceRef?.name : url) ?? name
  return {
    kind,
    name,
    namespace,
    chart: chartName(shown === '.' || shown === './' ? url : shown),
    repository: url,
    values: typeof inline === 'string' ? parseLoosely(inline)[0] : inline,
    origin: by.origin,
    source: source.name,
    command: path === undefined ? render : `git clone ${shellWord(url)} checkout && ${render}`,
    lacks: [...elsewhere, ...files.filter((file) => !file.startsWith('/'))],
    unreadAccepted: reasonToAccept(by.object),
  }
}

/**
 * The command that renders a chart with the values that its installing object has in itself.
 *
 * @param source has that object
 * @param words the arguments of `helm template` without those values
 */
export function helmCommand(
  { by, helm }: Install,
  source: Pick<Source, 'command'>,
  words: readonly string[],
): string {
  const { kind = '', metadata } = by.object
  const { inline, field = '', set = [] } = helm ?? {}
  const read = (wanted: string, flags = ''): string => {
    const query = `select(.kind == "${kind}" and .metadata.name == ${JSON.stringify(metadata.name)}) | ${wanted}`
    return source.command === undefined
      ? `yq ${flags}${shellWord(query)} ${shellWord(fileOf(by.origin))}`
      : `${source.command} | yq ${flags}${shellWord(query)}`
  }
  const all = [
    ...[...words, ...(inline === undefined ? [] : ['--values', '-'])].map(shellWord),
    ...set.map((one) => printedParameter(one, set, (wanted) => read(wanted, '-r '))),
  ]
  return `${inline === undefined ? '' : `${read(field)} | `}helm template ${all.join(' ')}`
}

function chartWords(chart: string | undefined, url: string, version: string | undefined): string[] {
  const versioned = version === undefined ? [] : ['--version', version]
  if (chart === undefined || chart.includes('://'))
    return [withoutLogin(chart ?? url), ...versioned]
  if (url === 'URL' || /^https?:/.test(url)) return [chart, '--repo', url, ...versioned]
  // Argo CD writes registries without a scheme.
  return [`oci://${url.replaceAll(/^oci:\/\/|\/$/g, '')}/${chart}`, ...versioned]
}

/** The `helmCharts` of a kustomization, which kustomize would fetch. */
export function releasesOfKustomization(
  one: Kustomization,
  top: Kustomization,
  source: string,
): Release[] {
  return one.helmCharts.map((entry) => {
    const chart = textAt(entry, 'name') ?? textAt(entry, 'chartName') ?? ''
    return {
      kind: 'helmCharts',
      name: textAt(entry, 'releaseName') ?? chart,
      namespace:
        textAt(top.fields, 'namespace') ??
        textAt(entry, 'namespace') ??
        textAt(one.fields, 'namespace'),
      chart: chartName(chart),
      repository: textAt(entry, 'repo'),
      values: recordAt(entry, 'valuesInline'),
      origin: `${one.name}:1`,
      source,
      command: `kubectl kustomize --enable-helm ${shellWord(source)}`,
      lacks: [],
      unreadAccepted: reasonToAccept(one.fields),
    }
  })
}

/** A chart that could not be rendered, and its dependencies. */
export function releasesOfChart(file: string, name: string, command: string): Release[] {
  const [chart] = parseLoosely(textOf(file))
  const dependencies = listAt(chart, 'dependencies')
  const fetch = dependencies.length > 0 ? `helm dependency build ${shellWord(name)} >&2 && ` : ''
  return [chart, ...dependencies].map((one) => ({
    kind: 'Chart',
    name: textAt(one, 'alias') ?? textAt(one, 'name') ?? basename(name),
    namespace: undefined,
    chart: textAt(one, 'name') ?? basename(name),
    values: {},
    origin: `${join(name, 'Chart.yaml')}:1`,
    source: name,
    command: fetch + command,
    lacks: [],
  }))
}

export function isLibraryChart(file: string): boolean {
  return textAt(parseLoosely(textOf(file))[0], 'type') === 'library'
}

/** The releases of a helmfile; none for another file. Its templates are not evaluated. */
export function releasesOfHelmfile(file: string, name: string): Release[] {
  if (![file, dirname(file)].some((path) => basename(path).includes('helmfile'))) return []
  const text = textOf(file)
    .replaceAll(/\{\{`[^`]*`\}\}|\{\{(?:(?!\}\})[^\n]){0,1000}\}\}/g, 'TEMPLATE')
    .replaceAll(/^[ \t]*(TEMPLATE[ \t]*)+$/gm, '')
  const documents = parseLoosely(text).filter(isRecord)
  const hasEnvironments = documents.some((one) => 'environments' in one)
  const lines = text.split('\n')
  return documents
    .flatMap((one) => listAt(one, 'releases'))
    .filter((one) => isRecord(one) && one['installed'] !== false)
    .map((one) => {
      const release = textAt(one, 'name') ?? ''
      const line = lines.findIndex((each) => each.trimEnd().endsWith(`name: ${release}`))
      const words = [
        ...(hasEnvironments ? ['--environment', 'ENVIRONMENT'] : []),
        ...(release.includes('TEMPLATE') ? [] : ['--selector', `name=${release}`]),
      ]
      return {
        kind: 'helmfile',
        name: release,
        namespace: textAt(one, 'namespace'),
        chart: chartName(textAt(one, 'chart') ?? release),
        repository: textAt(one, 'chart'),
        values: listAt(one, 'values').filter(isRecord),
        origin: `${name}:${Math.max(line, 0) + 1}`,
        source: name,
        command: `helmfile ${['--file', name, ...words].map(shellWord).join(' ')} template`,
        lacks: [],
      }
    })
}
