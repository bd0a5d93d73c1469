import { existsSync, lchownSync, lstatSync, readdirSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'

/**
 * Under sudo, reports would belong to root, and the user could neither read nor delete them.
 * Call this before a command writes to `out`. It applies only in a folder that is the user's own.
 *
 * @returns a function that gives the runs in `out` to the user who called sudo
 */
export function giveToSudoUser(out: string, env: NodeJS.ProcessEnv = process.env): () => void {
  const [uid, gid] = [Number(env['SUDO_UID']), Number(env['SUDO_GID'] ?? -1)]
  const made: string[] = []
  let parent = out
  for (; !existsSync(parent); parent = dirname(parent)) made.push(parent)
  if (process.getuid?.() !== 0 || uid === 0 || statSync(parent).uid !== uid) return () => undefined

  const giveAll = (path: string): void => {
    // A link may lead to a file that isn't part of the run.
    const found = lstatSync(path)
    if (found.isDirectory()) for (const name of readdirSync(path)) giveAll(join(path, name))
    if (found.uid === 0 && (found.isDirectory() || found.nlink === 1)) lchownSync(path, uid, gid)
  }
  return () => {
    if (!existsSync(out)) return
    for (const name of readdirSync(out)) {
      const isRun = ['run.json', 'report.json'].some((file) => existsSync(join(out, name, file)))
      if (isRun) giveAll(join(out, name))
    }
    for (const folder of made) lchownSync(folder, uid, gid)
  }
}
