import { existsSync, readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { unescape } from 'node:querystring'
import { pulledImageName } from '../../lib/base/std/image-name.ts'
import { cacheFolder } from '../std/paths.ts'

/** The folder with the images that this user has loaded. Each has an OCI layout there. */
export const loadedImages = (): string => join(cacheFolder(), 'loaded')

/** The place for the layout of an image. */
export const layoutFor = (image: string, folder: string): string =>
  join(folder, encodeURIComponent(pulledImageName(image)))

/**
 * The layouts of all loaded images, or of one. Older versions stored `docker.io/mongo` without
 * `library/`. Such layouts come first, so that one with the full name replaces them.
 */
export function loadedLayouts(folder: string, image?: string): string[] {
  const names = existsSync(folder) ? readdirSync(folder) : []
  const layouts = names
    .filter((name) => !name.startsWith('.'))
    .map((name) => ({ path: join(folder, name), due: layoutFor(unescape(name), folder) }))
    .filter(({ due }) => image === undefined || due === layoutFor(image, folder))
  return layouts
    .toSorted((a, b) => Number(a.path === a.due) - Number(b.path === b.due))
    .map(({ path }) => path)
}

/** The names by which nodes pull the loaded images. */
export const loadedNames = (folder: string = loadedImages()): string[] =>
  loadedLayouts(folder).map((path) => pulledImageName(unescape(basename(path))))

export const isLoaded = (image: string, folder: string = loadedImages()): boolean =>
  loadedLayouts(folder, image).length > 0
