import type { V1Deployment } from '@kubernetes/client-node'
import type { ManifestObject } from './manifest-object.ts'

/** What `--operator` installs on the lab before the database. */
export interface GivenOperators {
  /** Where the database goes. */
  readonly namespace: string
  /** The objects from which they make the databases. */
  readonly databases: readonly ManifestObject[]
  /** In the order of their installation. */
  readonly installations: readonly Installation[]
}

/** The objects of one path. */
export interface Installation {
  readonly path: string
  /** For the objects that name none. */
  readonly namespace: string
  readonly objects: readonly ManifestObject[]
  /** A sentence for each stand-in among them. */
  readonly standIns?: readonly string[]
}

export function isDefinition({ object }: ManifestObject): boolean {
  return object.kind === 'CustomResourceDefinition'
}

export function isWorkload({ object }: ManifestObject): boolean {
  return (
    object.apiVersion === 'apps/v1' && ['Deployment', 'StatefulSet'].includes(object.kind ?? '')
  )
}

/** Without the definitions, whose schemas look like pods to a search for fields. */
export function objectsOfOperators(operators: GivenOperators | undefined): ManifestObject[] {
  return (operators?.installations ?? [])
    .flatMap(({ objects }) => objects)
    .filter((one) => !isDefinition(one))
}

/** For `plan`. */
export function notesOnOperators(operators: GivenOperators | undefined): string[] {
  return (operators?.installations ?? []).flatMap(({ path, namespace, objects, standIns = [] }) => {
    const workloads = objects
      .filter(isWorkload)
      .map(
        ({ object: { kind, metadata } }) =>
          `${kind} ${metadata.namespace ?? namespace}/${metadata.name}`,
      )
    const among = workloads.length > 0 ? `, with ${workloads.join(', ')}` : ''
    return [`The run installs ${path} on the lab${among}.`, ...standIns]
  })
}

/** What decides the answer, so that a resumed run can compare it. Charts make new certificates each time. */
export function workloadsOfOperators(operators: GivenOperators): string[] {
  return objectsOfOperators(operators)
    .filter(isWorkload)
    .map(({ object }) => {
      const { kind, metadata, spec }: V1Deployment = object
      const images = spec?.template?.spec?.containers?.map(({ image }) => image) ?? []
      return `${kind} ${metadata?.name}: ${spec?.replicas ?? 1} of ${images.join(', ')}`
    })
}
