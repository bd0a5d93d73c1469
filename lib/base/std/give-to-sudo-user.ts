import { existsSync, lchownSync, lstatSync, readdirSync, realpathSync, type Stats } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { PACKAGE_ROOT } from './installation.ts'
import { messageOf } from './message-of.ts'
import { type SudoUser, sudoUser } from './sudo-user.ts'

/** How deep a new file is looked for in old folders. The current folder may be a whole home. */
const LEVELS = 5

/**
 * Under sudo, new files would belong to root, and the user could neither read nor delete them.
 * So when this process ends, the user gets all that root has meanwhile created in the user's
 * folders: below the current one, below zonefall's own, and at each path on the command line.
 *
 * @param settings gives the command's other values, among which there may be paths
 */
export function giveToSudoUserAtExit(settings: () => readonly unknown[] = () => []): void {
  const user = sudoUser()
  if (user === undefined) return
  const { XDG_CACHE_HOME, XDG_STATE_HOME } = process.env
  const usual = [
    process.cwd(),
    PACKAGE_ROOT,
    // With `sudo -E`, these are the user's too.
    XDG_CACHE_HOME || join(homedir(), '.cache'),
    XDG_STATE_HOME || join(homedir(), '.local/state'),
  ]
  const named = process.argv.slice(2).map((word) => word.replace(/^--[\w-]+=/, ''))
  process.once('exit', () => {
    const places = [...usual, ...named, ...settings().filter((one) => typeof one === 'string')]
    for (const error of giveNewFiles(user, places, performance.timeOrigin).slice(0, 1)) {
      console.error(`note: Some files still belong to root: ${messageOf(error)}`)
    }
  })
}

/**
 * Gives the user each file and folder that root has created in a folder of the user since a time,
 * at or below these paths.
 *
 * @returns what went wrong. One such file doesn't keep the others from the user.
 */
export function giveNewFiles(
  user: SudoUser,
  places: readonly string[],
  sinceMs: number,
): unknown[] {
  const errors: unknown[] = []
  // Some file systems keep only whole seconds, and some no time of birth.
  const isNew = ({ birthtimeMs, ctimeMs }: Stats): boolean =>
    (birthtimeMs || ctimeMs) >= Math.floor(sinceMs / 1000) * 1000

  const visit = (path: string, levels: number, isInGift: boolean): void => {
    try {
      const found = lstatSync(path)
      const isFolder = found.isDirectory()
      if (isFolder && isLabFolder(path)) return
      // A hard link may lead to any file.
      const isGift =
        found.uid === 0 &&
        (isFolder || found.nlink === 1) &&
        (isInGift || ((isNew(found) || isRun(path)) && lstatSync(dirname(path)).uid === user.uid))
      if (isFolder && (isGift || (found.uid === user.uid && levels > 0))) {
        for (const name of readdirSync(path)) visit(join(path, name), levels - 1, isGift)
      }
      if (isGift) lchownSync(path, user.uid, user.gid)
    } catch (error) {
      // Another process may delete its files at any time.
      if (existsSync(path)) errors.push(error)
    }
  }

  const real = places.filter((place) => existsSync(place)).map((place) => realpathSync(place))
  for (const place of new Set(real)) {
    const above = foldersAbove(place)
    if (above.some((folder) => isLabFolder(folder))) continue
    for (const folder of above) visit(folder, 0, false)
    visit(place, LEVELS, false)
  }
  return errors
}

/** The lab's cache and its state hold the file systems of machines, whose owners must stay. */
function isLabFolder(path: string): boolean {
  return basename(path) === 'zonefall' && existsSync(join(path, 'locks'))
}

/** A run that was killed could give nothing away, so the next command does that. */
function isRun(path: string): boolean {
  return ['run.json', 'report.json'].some((file) => existsSync(join(path, file)))
}

function foldersAbove(path: string): string[] {
  const parent = dirname(path)
  return parent === path ? [] : [...foldersAbove(parent), parent]
}
