import {
  type Architecture,
  ARCHITECTURES,
  HOST_ARCHITECTURE,
} from '../../lib/base/model/architectures.ts'
import { LabRefusal } from '../std/lab-error.ts'

/**
 * Names another architecture than the host's to build for. The kernel must be able to run its
 * programs, as with QEMU's user mode.
 */
export const BUILD_FOR = 'ZONEFALL_BUILD_FOR'

/** The architecture that the recipes build for. */
export const TARGET: Architecture = named(process.env[BUILD_FOR] || HOST_ARCHITECTURE.name)

/** Debian's folder of libraries, from the root. */
export const LIBRARIES = `usr/lib/${TARGET.machine}-linux-gnu`

function named(text: string): Architecture {
  const found = ARCHITECTURES.find(({ name }) => name === text)
  if (found !== undefined) return found
  const names = ARCHITECTURES.map(({ name }) => name).join(' or ')
  throw new LabRefusal(`${BUILD_FOR} must be ${names}, not ${JSON.stringify(text)}`)
}
