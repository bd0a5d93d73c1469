import { type Stats, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { refuseLarge } from '../../cluster/kube/yaml/limits.ts'
import { decode } from '../../cluster/kube/yaml/read-yaml.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { parseManifests, readObjects } from '../../cluster/manifests/manifests.ts'
import { isChart } from '../../cluster/manifests/read/helm.ts'
import { KUSTOMIZATION_FILES } from '../../cluster/manifests/read/kustomize.ts'
import { type Contents, readRepository } from '../../discovery/survey/repository/read-repository.ts'
import type { LeftOut } from '../../cluster/manifests/repository/source.ts'
import { isWithin } from '../../cluster/manifests/repository/repository.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { tellOnce } from '../../runner/project/notices.ts'
import { databaseIn, databaseMentionedIn, mayBeDatabase } from './known-charts.ts'
import {
  isSchemaFile,
  mayBeSchemaFile,
  mayHaveSchemaJob,
  schemaWithoutManifests,
} from '../../discovery/recognition/schema-files.ts'

export interface FileFlags {
  readonly file?: readonly string[]
  readonly values?: readonly string[]
  readonly exclude?: readonly string[]
  readonly namespace?: string
  readonly allowNoDatabase?: boolean
}

/**
 * The contents of files, folders, charts and pipes. `-` is stdin.
 *
 * @throws PreflightError if a path is missing or has no object: a chart that failed to render must
 *   not pass the gate
 */
export async function readFiles(
  { file = [], values, exclude, namespace, allowNoDatabase }: FileFlags,
  tell: (notice: string) => void,
): Promise<Contents> {
  if (values && !file.some(isChart)) {
    throw new PreflightError('--values needs a Helm chart.', {
      hint: 'Name the folder with its Chart.yaml: -f ./chart',
    })
  }
  const paths: string[] = []
  const piped: ManifestObject[] = []
  for (const path of new Set(file)) {
    const type =
      path === '-' || /^\/(dev|proc\/self)\/(stdin$|fd\/)/.test(path) ? undefined : typeOf(path)
    if (type?.isFile() || type?.isDirectory()) paths.push(path)
    else piped.push(...(path === '-' ? await readStdin() : await readObjects(path, tellOnce)))
  }
  if (piped.length === 0 && paths[0] && paths.every(isSchemaFile))
    throw schemaWithoutManifests(paths[0])
  const contents = await readRepository(paths, {
    piped,
    values,
    exclude,
    namespace,
    tell,
    mayBeEmpty: allowNoDatabase,
    isSchema: isSchemaFile,
    mayHaveSchemaJob,
    mayBeSchema: mayBeSchemaFile,
    isDatabase: mayBeDatabase,
    databaseMentionedIn,
    isDatabaseRelease: (release) => databaseIn(release) !== undefined,
  })
  for (const pattern of contents.unusedPatterns)
    tellOnce(`--exclude ${pattern} excludes nothing. Give the whole path, or begin it with **/.`)
  return contents
}

/** Undefined if the path can't be read. `readObjects` then says why. */
function typeOf(path: string): Stats | undefined {
  try {
    return statSync(path)
  } catch {
    return undefined
  }
}

/** What is invalid among the named paths and the files right in them. This is an error even without a gate. */
export function namedAndInvalid(leftOut: readonly LeftOut[], files: readonly string[]): LeftOut[] {
  const named = new Set([...files, 'stdin'].map((file) => resolve(file)))
  const charts = [...named].filter(isChart)
  const isNamed = (path: string): boolean =>
    named.has(path) ||
    charts.some((chart) => isWithin(path, chart)) ||
    KUSTOMIZATION_FILES.some((name) => named.has(join(path, name))) ||
    (named.has(dirname(path)) && !typeOf(path)?.isDirectory())
  return leftOut.filter(({ kind, path }) => kind === 'invalid' && isNamed(resolve(path)))
}

async function readStdin(): Promise<ManifestObject[]> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of process.stdin) {
    chunks.push(chunk)
    bytes += Buffer.byteLength(chunk)
    refuseLarge('stdin', bytes)
  }
  const objects = parseManifests(
    decode(Buffer.concat(chunks), 'stdin', tellOnce),
    'stdin',
    tellOnce,
  )
  if (objects.length === 0) throw new PreflightError('There is no Kubernetes object in stdin.')
  return objects
}
