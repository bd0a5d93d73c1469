import { PreflightError } from '../../base/model/errors.ts'
import { type Settings, settingsSchema } from '../config/settings.ts'

/** Where the lab gets a user's images. The variable comes first, because `lab up` reads it too. */
export function imageChoice(settings: Settings = {}): NonNullable<Settings['labImages']> {
  const text = process.env['ZONEFALL_LAB_IMAGES'] || (settings.labImages ?? 'auto')
  const { data } = settingsSchema.shape.labImages.safeParse(text)
  if (data !== undefined) return data
  throw new PreflightError(
    `ZONEFALL_LAB_IMAGES must be auto, real or own, not ${JSON.stringify(text)}.`,
  )
}
