import { join, resolve } from 'node:path'
import { loadManifests, type ManifestObject } from '../kube/manifests.ts'
import { INSTALL_ROOT } from '../std/installation.ts'

interface Loaded {
  readonly objects: readonly ManifestObject[]
  readonly notices: readonly string[]
}

let cache: Map<string, Promise<Loaded>> | undefined

/** The folder of a setup that comes with zonefall. */
export function shippedManifests(setup: string): string {
  return join(INSTALL_ROOT, 'manifests', setup)
}

/** From now on this process reads each path once, so all its checks see the same objects. */
export function cacheManifests(): void {
  cache ??= new Map()
}

/** `loadManifests`, through the cache. Each caller gets its own copy, and all notices. */
export async function readManifests(
  path: string,
  tell?: (notice: string) => void,
): Promise<ManifestObject[]> {
  const loading = cache?.get(resolve(path)) ?? load(path)
  cache?.set(resolve(path), loading)
  const { objects, notices } = await loading
  for (const notice of notices) tell?.(notice)
  return structuredClone([...objects])
}

async function load(path: string): Promise<Loaded> {
  const notices: string[] = []
  return { objects: await loadManifests(path, (notice) => notices.push(notice)), notices }
}
