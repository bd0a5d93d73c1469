import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs'
import { refuseLarge } from '../../kube/yaml/limits.ts'
import { decode } from '../../kube/yaml/read-yaml.ts'
import type { ReadingBudget } from '../../kube/yaml/reading-budget.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { parseManifests } from '../manifests.ts'
import { isGitCrypt, isSops } from '../read/encrypted.ts'
import { isKubernetesOwn } from '../without-nulls.ts'
import { isRecord, textAt } from '../../../base/std/fields.ts'
import { textOf } from './read-text.ts'
import { invalid, type LeftOut } from './source.ts'

export interface FileContent {
  readonly objects: readonly ManifestObject[]
  /** Why some or all of its objects are missing. */
  readonly leftOut?: LeftOut
}

interface Reading {
  readonly tell: (notice: string) => void
  readonly budget: ReadingBudget
}

/** Templates are not rendered. One with such a text is named, because it may be a database. */
export const TEMPLATE_FILE = /\.ya?ml\.(gotmpl|j2|jinja2?|tpl|tmpl|template|tftpl|erb)$/i
const STATEFUL =
  /^kind: *["']?(StatefulSet|\w*Cluster|HelmRelease|Application)\b|persistentVolumeClaim:/m

/** How much of a file decides whether it is a manifest. Large files of data are not read further. */
const HEAD_BYTES = 2 ** 20
const HEAD = Buffer.alloc(HEAD_BYTES)

/**
 * Reads the Kubernetes objects of a file that may contain anything. It never throws for the content.
 *
 * @param isManifest set if the user named the file, so that any other content is an error
 */
export function readManifestFile(
  path: string,
  name: string,
  reading: Reading,
  isManifest = false,
): FileContent {
  try {
    const head = headOf(path)
    if (isGitCrypt(head)) return encrypted(name, 'git-crypt')
    const text = textOf(head, name)
    if (!isManifest && TEMPLATE_FILE.test(path)) {
      const leftOut = { kind: 'external', path: name, reason: `${name} is a template.` } as const
      return { objects: [], ...(STATEFUL.test(text) && { leftOut }) }
    }
    if (!isManifest && !mayBeManifest(text)) return { objects: [] }
    refuseLarge(name, statSync(path).size)
    return objectsIn(decode(readFileSync(path), name, reading.tell), name, reading, isManifest)
  } catch (cause) {
    const error =
      cause instanceof PreflightError
        ? cause
        : new PreflightError(`The manifests ${name} can't be read.`, { cause })
    return { objects: [], leftOut: invalid(name, error) }
  }
}

function headOf(path: string): Buffer {
  const file = openSync(path, 'r')
  try {
    return HEAD.subarray(0, readSync(file, HEAD))
  } finally {
    closeSync(file)
  }
}

/** Whether the text has the keys of an object. Other files may be broken without harm. */
function mayBeManifest(text: string): boolean {
  const has = (key: string): boolean =>
    new RegExp(String.raw`(^|[{,])[ \t-]{0,40}["']?${key}["']?[ \t]*:`, 'm').test(text)
  return (has('apiVersion') && has('(kind|items)')) || (has('(apiVersion|kind)') && has('metadata'))
}

function objectsIn(
  text: string,
  name: string,
  { tell, budget }: Reading,
  isManifest: boolean,
): FileContent {
  let isHidden = false
  const isWanted = (document: unknown): boolean => {
    if (!isSops(document) || !textAt(document, 'kind')?.startsWith('ENC['))
      return isManifest || isMeantAsObject(document)
    isHidden = true
    return false
  }
  const objects = parseManifests(text, name, tell, {
    budget,
    select: (document) => itemsOf(document).filter(isWanted),
  })
  const kinds = objects.filter(({ object }) => isSops(object)).map(({ object }) => object.kind)
  if (!isHidden && kinds.length === 0) return { objects }
  const isSecret = !isHidden && kinds.every((kind) => kind === 'Secret')
  return { ...encrypted(name, 'SOPS', isSecret ? 'secret' : 'encrypted'), objects }
}

/** kubectl refuses an array of objects, but other tools deploy one. */
function itemsOf(document: unknown): unknown[] {
  const isObject = (item: unknown): boolean =>
    ['apiVersion', 'kind', 'metadata.name'].every((path) => textAt(item, path) !== undefined)
  return Array.isArray(document) && document.some(isObject) ? document : [document]
}

function encrypted(path: string, tool: string, kind: LeftOut['kind'] = 'encrypted'): FileContent {
  return { objects: [], leftOut: { kind, path, reason: `${path} is encrypted with ${tool}.` } }
}

/**
 * Many tools have settings with `apiVersion` and `kind`, but without a name. An object that lacks
 * one of its parts counts, so that it is reported. With a generated name, only a Job matters.
 */
function isMeantAsObject(document: unknown): boolean {
  if (!isRecord(document)) return false
  const [apiVersion, kind] = [textAt(document, 'apiVersion'), textAt(document, 'kind')]
  if (kind?.endsWith('List') && 'items' in document) return true
  if (apiVersion === undefined || kind === undefined)
    return (apiVersion ?? kind) !== undefined && 'metadata' in document && 'spec' in document
  if (apiVersion.startsWith('kustomize.config.k8s.io/')) return false
  if (textAt(document, 'metadata.name') !== undefined) return true
  if (textAt(document, 'metadata.generateName') !== undefined) return kind === 'Job'
  // A kubeconfig has the version v1 too, but none of these fields.
  const hasContent = ['metadata', 'spec', 'data', 'stringData'].some((field) => field in document)
  return isKubernetesOwn(apiVersion) ? hasContent : 'spec' in document
}
