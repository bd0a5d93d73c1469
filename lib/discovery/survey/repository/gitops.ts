import { posix } from 'node:path'
import { shellWord } from '../../../base/std/shell-word.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import {
  isRecord,
  groupKindOf,
  listAt,
  recordAt,
  textAt,
  textsAt,
  valueAt,
} from '../../../base/std/fields.ts'
import type { Parameter } from './parameters.ts'
import { fileOf } from '../../../cluster/manifests/repository/source.ts'

/** What an object of Flux, Argo CD or k3s installs: a folder of a git repository, or a chart. */
export interface Install {
  /** The object that asks for it. */
  readonly by: ManifestObject
  readonly name: string
  /** For objects without one. */
  readonly namespace?: string | undefined
  /** The folder, from the root of a repository that may be this one. */
  readonly path?: string | undefined
  /** The name or URL of a chart. */
  readonly chart?: string | undefined
  readonly repository?: string | undefined
  readonly version?: string | undefined
  /** Flux keeps the URL in another object. */
  readonly sourceRef?: { readonly kind: string; readonly name: string }
  readonly helm?: HelmValues
  /** Fields that are added to the folder's kustomization. */
  readonly kustomize?: Readonly<Record<string, unknown>>
  /** Whether a folder without a kustomization is read with its subfolders. */
  readonly isRecursive?: boolean
  /** The fields that change the objects, and that a survey doesn't apply. */
  readonly otherFields?: readonly string[]
  /** The patterns of the files that it leaves out. */
  readonly skips?: readonly string[]
  /** Flux's `postBuild`, if it substitutes variables. */
  readonly postBuild?: unknown
}

interface HelmValues {
  /** A map, or YAML as a text. */
  readonly inline?: unknown
  /** Where the object has them, such as `.spec.values`. */
  readonly field: string
  /** From the chart's folder. A path that begins with `/` counts from the repository's root. */
  readonly files: readonly string[]
  readonly set: readonly Parameter[]
  /** The keys of ConfigMaps with values, by the names that those have in `elsewhere`. */
  readonly keys?: Readonly<Record<string, string>>
  /** Values that only the cluster has, such as `Secret db-values`. */
  readonly elsewhere: readonly string[]
}

/** Empty for other objects. */
export function installsOf(by: ManifestObject): Install[] {
  switch (groupKindOf(by.object)) {
    case 'Kustomization.kustomize.toolkit.fluxcd.io':
      return [ofFluxKustomization(by)]
    case 'HelmRelease.helm.toolkit.fluxcd.io':
      return [ofHelmRelease(by)]
    case 'HelmChart.helm.cattle.io':
      return [ofK3sChart(by)]
    case 'Application.argoproj.io':
      return ofApplication(by, by.object, '')
    case 'ApplicationSet.argoproj.io':
      return applicationsOf(by.object).flatMap((one) => ofApplication(by, one, '.spec.template'))
    default:
      return []
  }
}

/** The command that prints what a Flux Kustomization applies. */
export function fluxCommand({ by, name }: Install, folder: string): string {
  const words = [name, '--path', folder, '--kustomization-file', fileOf(by.origin), '--dry-run']
  return `flux build kustomization ${words.map(shellWord).join(' ')}`
}

function sourceRefAt(object: unknown, path: string): Pick<Install, 'sourceRef'> {
  const [kind, name] = [textAt(object, `${path}.kind`), textAt(object, `${path}.name`)]
  return kind === undefined || name === undefined ? {} : { sourceRef: { kind, name } }
}

function ofFluxKustomization(by: ManifestObject): Install {
  const spec = recordAt(by.object, 'spec')
  const { targetNamespace: namespace, namePrefix, nameSuffix, components, patches, images } = spec
  return {
    by,
    name: by.object.metadata.name,
    path: textAt(spec, 'path') ?? '.',
    ...sourceRefAt(spec, 'sourceRef'),
    kustomize: { namespace, namePrefix, nameSuffix, components, patches, images },
    isRecursive: true,
    postBuild: spec['postBuild'],
  }
}

function ofHelmRelease(by: ManifestObject): Install {
  const { object } = by
  const spec = recordAt(object, 'spec')
  const target = textAt(spec, 'targetNamespace')
  const chart = textAt(spec, 'chart.spec.chart')
  const isFolder = /^(GitRepository|Bucket)$/.test(textAt(spec, 'chart.spec.sourceRef.kind') ?? '')
  return {
    by,
    name: textAt(spec, 'releaseName') ?? [target ?? [], object.metadata.name].flat().join('-'),
    namespace: target ?? object.metadata.namespace,
    ...(isFolder ? { path: chart } : { chart }),
    version: textAt(spec, 'chart.spec.version'),
    ...sourceRefAt(spec, chart === undefined ? 'chartRef' : 'chart.spec.sourceRef'),
    helm: {
      inline: spec['values'],
      field: '.spec.values',
      files: textsAt(spec, 'chart.spec.valuesFiles').map((file) => posix.join('/', file)),
      set: [],
      keys: Object.fromEntries(
        listAt(spec, 'valuesFrom')
          .filter((one) => textAt(one, 'kind') === 'ConfigMap' && !valueAt(one, 'targetPath'))
          .map((one) => [
            `ConfigMap ${textAt(one, 'name')}`,
            textAt(one, 'valuesKey') ?? 'values.yaml',
          ]),
      ),
      elsewhere: [
        ...listAt(spec, 'valuesFrom').map((one) => `${textAt(one, 'kind')} ${textAt(one, 'name')}`),
        ...(listAt(spec, 'postRenderers').length > 0 ? ['its postRenderers'] : []),
      ],
    },
  }
}

function ofK3sChart(by: ManifestObject): Install {
  const spec = recordAt(by.object, 'spec')
  const field = spec['valuesContent'] === undefined ? 'values' : 'valuesContent'
  return {
    by,
    name: by.object.metadata.name,
    namespace: textAt(spec, 'targetNamespace') ?? by.object.metadata.namespace,
    chart: textAt(spec, 'chart') ?? by.object.metadata.name,
    repository: textAt(spec, 'repo'),
    version: textAt(spec, 'version'),
    helm: {
      inline: spec[field],
      field: `.spec.${field}`,
      files: [],
      set: Object.entries(recordAt(spec, 'set')).map(([name, value]) => ({
        name,
        value: String(value),
        isString: typeof value === 'string' && !/^(true|false|null)$/i.test(value),
        field: `.spec.set[${JSON.stringify(name)}]`,
      })),
      elsewhere: listAt(spec, 'valuesSecrets').map((one) => `Secret ${textAt(one, 'name')}`),
    },
  }
}

function ofApplication(by: ManifestObject, application: unknown, prefix: string): Install[] {
  const several = listAt(application, 'spec.sources')
  const sources = several.length > 0 ? several : [valueAt(application, 'spec.source')]
  return sources.flatMap((source, index) => {
    const [chart, path] = [textAt(source, 'chart'), textAt(source, 'path')]
    // Such a source only lends its files to another.
    if (chart === undefined && path === undefined) return []
    const key = valueAt(source, 'helm.valuesObject') === undefined ? 'values' : 'valuesObject'
    const { namespace, namePrefix, nameSuffix, components, patches } = recordAt(source, 'kustomize')
    const replicas = listAt(source, 'kustomize.replicas').map((one) => {
      // Argo CD takes a number in quotes too. Any other text is left for kustomize to refuse.
      const count = textAt(one, 'count') ?? ''
      return { name: textAt(one, 'name'), count: /^\d+$/.test(count) ? Number(count) : count }
    })
    const helmField = `${prefix}.spec.${several.length > 0 ? `sources[${index}]` : 'source'}.helm`
    // An ApplicationSet has placeholders where this source has its generator's values.
    const template = prefix === '' ? application : valueAt(by.object, prefix.slice(1))
    const written = listAt(template, 'spec.sources')[index] ?? valueAt(template, 'spec.source')
    return {
      by,
      name:
        textAt(source, 'helm.releaseName') ??
        textAt(application, 'metadata.name') ??
        by.object.metadata.name,
      namespace: textAt(application, 'spec.destination.namespace'),
      ...(chart === undefined ? { path } : { chart }),
      repository: textAt(source, 'repoURL'),
      version: textAt(source, 'targetRevision'),
      kustomize: { namespace, namePrefix, nameSuffix, components, patches, replicas },
      isRecursive: valueAt(source, 'directory.recurse') === true,
      otherFields: ['plugin', 'directory.include', 'helm.fileParameters'].filter((field) =>
        valueAt(source, field),
      ),
      skips: [textAt(source, 'directory.exclude') ?? []].flat(),
      helm: {
        inline: valueAt(source, `helm.${key}`),
        field: `${helmField}.${key}`,
        files: textsAt(source, 'helm.valueFiles').map((file) => file.replace(/^\$[\w-]+\//, '/')),
        set: listAt(source, 'helm.parameters').map((one, at) => {
          const value = valueAt(one, 'value')
          const isWritten = value === valueAt(listAt(written, 'helm.parameters')[at], 'value')
          return {
            name: textAt(one, 'name') ?? '',
            value: typeof value === 'boolean' ? String(value) : (textAt(one, 'value') ?? ''),
            isString: valueAt(one, 'forceString') === true,
            ...(isWritten && { field: `${helmField}.parameters[${at}].value` }),
          }
        }),
        elsewhere: [],
      },
    }
  })
}

/** One for each element of the lists. Other generators ask a server, so their placeholders stay. */
function applicationsOf(set: unknown): unknown[] {
  const template = recordAt(set, 'spec.template')
  const elements = elementsOf(listAt(set, 'spec.generators'))
  if (elements.length === 0) return [template]
  return elements.map((element) =>
    JSON.parse(JSON.stringify(template), (_key, value: unknown) =>
      typeof value === 'string'
        ? value.replaceAll(
            /\{\{\s*\.?([\w.]+)\s*\}\}/g,
            (whole, key: string) => textAt(element, key) ?? whole,
          )
        : value,
    ),
  )
}

function elementsOf(generators: readonly unknown[]): unknown[] {
  return generators.flatMap((one) => [
    ...listAt(one, 'list.elements').filter(isRecord),
    ...elementsOf([...listAt(one, 'matrix.generators'), ...listAt(one, 'merge.generators')]),
  ])
}
