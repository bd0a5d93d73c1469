import type { OtherRow } from '../model/operation.ts'

/** `holder is "Ada", not "Ada "` */
export function differencesText({ differences }: Pick<OtherRow, 'differences'>): string {
  return differences
    .map(({ field, given, stored }) => `${field} is ${stored}, not ${given}`)
    .join('; ')
}
