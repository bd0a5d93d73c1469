import { existsSync, lstatSync, unlinkSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { defaultOut } from './options.ts'

/**
 * Removes the link `latest` when a run begins. A run that is refused or killed early writes no
 * report, and CI would publish the last one in its place. The link to an active run stays.
 *
 * @param args the whole command line, unchecked, because a mistake in it is a refusal too
 */
export function forgetLatest(args: readonly string[]): void {
  if (args[0] !== 'run') return
  const { out, help } = parseArgs({
    args: [...args],
    options: { out: { type: 'string' }, help: { type: 'boolean', short: 'h' } },
    strict: false,
  }).values
  const link = join(typeof out === 'string' ? out : defaultOut(), 'latest')
  if (help || !existsSync(join(link, 'junit.xml')) || !lstatSync(link).isSymbolicLink()) return
  try {
    unlinkSync(link)
  } catch {
    console.error(`note: ${link} can't be removed. It points to an earlier run.`)
  }
}
