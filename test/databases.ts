/**
 * Each file of unit tests would load all databases anew, which is about 250 modules. The lab imports
 * none of the code that needs them.
 */
import { join } from 'node:path'
import { expect } from 'vitest'

const LAB = join(import.meta.dirname, '../lab/')

// oxlint-disable-next-line vitest/no-standalone-expect -- it only asks for the file's path
if (!expect.getState().testPath?.startsWith(LAB)) await import('./setup.ts')
