import { expect, test, vi } from 'vitest'
import { notesOnPulls } from './images.ts'

test.for([
  ['own', [expect.stringContaining('The lab lacks example.com/b:1. ')]],
  ['auto', []],
] as const)('the note on images that the lab lacks, with labImages %s', ([labImages, notes]) => {
  vi.stubEnv('ZONEFALL_LAB_IMAGES', '')
  const images = [
    { name: 'example.com/a:1', source: 'loaded' },
    { name: 'example.com/b:1', source: 'pulled' },
  ] as const
  const found = notesOnPulls(images, { labImages })
  vi.unstubAllEnvs()
  expect(found).toEqual(notes)
})
