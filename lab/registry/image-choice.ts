import { LabRefusal } from '../std/lab-error.ts'

const CHOICES = ['auto', 'real', 'own'] as const

/**
 * `auto` pulls a user's images, and falls back on the lab's builds. `real` never falls back. `own`
 * takes the lab's builds, and asks no registry outside this machine.
 */
export type ImageChoice = (typeof CHOICES)[number]

export function imageChoice(): ImageChoice {
  const text = process.env['ZONEFALL_LAB_IMAGES'] || 'auto'
  const choice = CHOICES.find((one) => one === text)
  if (choice !== undefined) return choice
  throw new LabRefusal(`ZONEFALL_LAB_IMAGES must be auto, real or own, not ${JSON.stringify(text)}`)
}

export const isOnLoopback = (image: string): boolean =>
  /^(localhost|127\.\d+\.\d+\.\d+)[:/]/.test(image)

/** @throws Error if the choice forbids to ask this image's registry */
export function checkMayPull(image: string): void {
  if (imageChoice() !== 'own' || isOnLoopback(image)) return
  throw new Error('With ZONEFALL_LAB_IMAGES or labImages set to own, the lab asks no registry.')
}
