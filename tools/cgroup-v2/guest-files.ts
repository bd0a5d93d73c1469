import { join } from 'node:path'

/** In the guest: a user's project, and zonefall as that project has installed it. */
export const PROJECT = '/project'
export const PACKAGE = `${PROJECT}/node_modules/zonefall`
/** In the guest: a clone without its dependencies. */
export const CHECKOUT = '/checkout'
/** In the guest: the files of an image with Debian and Node, in place of the public one. */
export const BASE_IMAGE_FILE = '/base-image.tar'

export type GuestFiles = Readonly<Record<'kernel' | 'initrd' | 'disk', string>>

/** On the host: what a guest boots from. */
export function filesIn(folder: string): GuestFiles {
  return {
    kernel: join(folder, 'vmlinuz'),
    initrd: join(folder, 'initrd.img'),
    disk: join(folder, 'disk.img'),
  }
}
