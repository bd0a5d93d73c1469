import { existsSync, lstatSync, readlinkSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'

const LINK = join(import.meta.dirname, '../reports/latest')

/** Tests of refused runs remove the checkout's link to the report of `npm test`. This puts it back. */
export function setup(): () => void {
  const isLink = lstatSync(LINK, { throwIfNoEntry: false })?.isSymbolicLink() === true
  const target = isLink && existsSync(LINK) ? readlinkSync(LINK) : undefined
  return () => {
    if (target === undefined || lstatSync(LINK, { throwIfNoEntry: false })) return
    symlinkSync(target, LINK)
  }
}
