import { execFile } from 'node:child_process'
import { stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { PreflightError } from '../../../base/model/errors.ts'
import { addPasswordsInMessage } from '../../../base/std/known-secrets.ts'
import { shellWord } from '../../../base/std/shell-word.ts'

export const KUSTOMIZATION_FILES = ['kustomization.yaml', 'kustomization.yml', 'Kustomization']

/** The commands that can render a kustomization, in the order in which they are tried. */
const COMMANDS = [
  ['kubectl', 'kustomize'],
  ['kustomize', 'build'],
] as const

/** The time limit for rendering. Bases may be downloaded from other machines. */
const LIMIT_MS = 2 * 60_000

/**
 * The folder of a kustomization, from the path of the folder or of its file; undefined for any
 * other path.
 */
export async function findKustomization(path: string): Promise<string | undefined> {
  if (KUSTOMIZATION_FILES.includes(basename(path)) && (await isFile(path))) return dirname(path)
  const files = await Promise.all(KUSTOMIZATION_FILES.map((name) => isFile(join(path, name))))
  return files.includes(true) ? path : undefined
}

/**
 * Renders a kustomization with the installed kubectl or kustomize.
 *
 * @param name the folder in messages
 * @throws PreflightError with the command's message, or when neither is installed
 */
export async function renderKustomization(folder: string, name = folder): Promise<string> {
  const hint = `kubectl kustomize ${shellWord(name)} > rendered.yaml`
  for (const [command, verb] of COMMANDS) {
    try {
      const options = { timeout: LIMIT_MS, maxBuffer: 2 ** 28 }
      return (await promisify(execFile)(command, [verb, folder], options)).stdout
    } catch (error) {
      if (isMissing(error)) continue
      const reason = reasonOf(error)
      addPasswordsInMessage(reason)
      const flag = reason.includes('is not in or below')
        ? '--load-restrictor LoadRestrictionsNone '
        : ''
      throw new PreflightError(`${command} can't render ${name}: ${reason}`, {
        hint: `kubectl kustomize ${flag}${shellWord(name)} > rendered.yaml`,
      })
    }
  }
  throw new PreflightError(
    `${name} is a kustomization, and there is neither kubectl nor kustomize here to render it.`,
    { hint: `Name its output in place of it: ${hint}` },
  )
}

const isFile = (path: string): Promise<boolean> =>
  stat(path).then(
    (found) => found.isFile(),
    () => false,
  )

const isMissing = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'ENOENT'

function reasonOf(error: unknown): string {
  const { stderr, killed } = Object.assign({ stderr: '', killed: false }, error)
  if (killed) return `it took more than ${LIMIT_MS / 60_000} minutes.`
  // Some versions of kubectl log the message: `E1217 15:59:46.1 123 run.go:72] "command failed"
  // err="…"`.
  const [, logged] = /^E\d{4} .*? err="(.*)"$/ms.exec(stderr.trim()) ?? []
  const said = stderr
    .replaceAll(/^# Warning.*\n/gm, '')
    .trim()
    .replace(/^error: /i, '')
  return (logged ?? said).replaceAll(/\\+"/g, '"') || String(error)
}
