import { missingPackages } from '../artifacts/host-packages.ts'
import { demandFor } from '../artifacts/image-names.ts'
import { messageOf } from '../std/error-facts.ts'
import { refuseConfined } from './confined-images.ts'
import { checkMayPull } from './image-choice.ts'
import { copyFromRegistry, LOADING_PACKAGES } from './load-image.ts'
import { isLoaded, layoutFor } from './loaded-images.ts'
import { linkRealImages, pulledImages } from './real-images.ts'
import { loginHint } from './registry-login.ts'
import type { Pull } from './registry.ts'

/**
 * Pulls the images that nodes ask for. The nodes of three zones ask at the same time, and ask again
 * if a pull takes long, so all requests for an image share one pull.
 *
 * @param folders those of the loaded images, and of this lab's real images
 * @param hostNetwork the file of the host's network namespace, because the lab's has no way out
 */
export function pullOnDemand(folders: { loaded: string; real: string }, hostNetwork: string): Pull {
  const pulls = new Map<string, Promise<void>>()
  const pull = async (name: string): Promise<void> => {
    checkMayPull(name)
    // Among the loaded images, it would replace the lab's own build in later labs too.
    const hasBuild = demandFor(name) !== undefined
    const folder = hasBuild ? pulledImages() : folders.loaded
    const missing = missingPackages(LOADING_PACKAGES).join(' ')
    if (missing !== '')
      throw new Error(`The host lacks ${missing}: sudo apt-get install ${missing}`)
    try {
      if (!isLoaded(name, folder))
        await copyFromRegistry(name, folder, ['nsenter', `--net=${hostNetwork}`])
    } catch (cause) {
      throw new Error(`${loginHint(name)}. ${messageOf(cause)}`, { cause })
    }
    await refuseConfined(name, layoutFor(name, folder))
    if (hasBuild) await linkRealImages([name], folders.real)
  }
  return (name) => {
    const running = pulls.get(name) ?? pull(name).finally(() => pulls.delete(name))
    pulls.set(name, running)
    return running
  }
}
