import type { PackagedImage } from './packaged-image.ts'

/** A new image needs a file in this folder and an entry here. */
export const PACKAGED_IMAGES: readonly PackagedImage[] = []
