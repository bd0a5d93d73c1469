import { addAbortListener } from 'node:events'
import { open, readFile } from 'node:fs/promises'

import { ArtifactError } from './artifact-error.ts'
import type { RunOptions } from './recipe.ts'

const DEFAULT_TIMEOUT_MS = 60 * 60_000

/** Lines that say why a command failed, the most exact first: downloads, then other errors. */
const REASONS: readonly RegExp[] = [
  /Could not transfer|Download error|Transfer finalized/,
  /^(E:|error|critical|\S+\.go:\d|\[ERROR\] (Failed|Plugin))/i,
]

/**
 * A prefix for a command, which ends it and all processes that it started when this process ends.
 * The command runs in its own PID and mount namespaces, so that an interrupted build leaves neither
 * processes nor mounts. Namespaces need root. Without root, only the command itself is ended.
 */
function leash(): string[] {
  const dieWithParent = ['setpriv', '--pdeathsig', 'KILL', '--']
  return process.getuid?.() === 0
    ? [...dieWithParent, 'unshare', '-m', '-p', '-f', '--mount-proc', '--kill-child=KILL', '--']
    : dieWithParent
}

/**
 * Runs a command to its end, and appends its output to `logPath`. If this process ends, the command
 * ends too, unless it `mayOutlive` this process.
 *
 * @throws ArtifactError when it fails or takes longer than `timeoutMs`; the message contains the
 * reason from its output and the log's path.
 */
export async function runCommand(
  command: readonly string[],
  logPath: string,
  options: RunOptions & {
    readonly mayOutlive?: true
    readonly signal?: AbortSignal | undefined
  } = {},
): Promise<void> {
  await using log = await open(logPath, 'a')
  await log.write(`$ ${command.join(' ')}\n`)
  // Import this only now: it loads slowly, and usually everything is already built.
  const { $ } = await import('zx/core')
  const timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS
  options.signal?.throwIfAborted()
  const running = $({
    ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    env: { ...process.env, ...options.env },
    stdio: ['ignore', log.fd, log.fd],
    timeout: timeoutMs,
    timeoutSignal: 'SIGKILL',
    quiet: true,
    nothrow: true,
  })`exec ${[...(options.mayOutlive ? [] : leash()), ...command]}`
  // zx would abort with SIGTERM, which `unshare` ignores.
  using _stop =
    options.signal && addAbortListener(options.signal, () => running.child?.kill('SIGKILL'))
  const { ok, signal, exitCode, duration } = await running
  options.signal?.throwIfAborted()
  const isLate = duration >= timeoutMs
  if (ok && !isLate) return
  const how = isLate
    ? `took longer than ${timeoutMs / 1000} s`
    : `ended with ${signal ?? `exit code ${exitCode}`}`
  throw new ArtifactError(`${command[0]} ${how} (${await reasonIn(logPath)}); read ${logPath}.`, {
    log: logPath,
  })
}

async function reasonIn(path: string): Promise<string> {
  const all = (await readFile(path, 'utf8')).trimEnd().split('\n')
  // Earlier commands have succeeded, whatever they printed.
  const lines = all.slice(all.findLastIndex((line) => line.startsWith('$ ')) + 1)
  const found = REASONS.map((pattern) => lines.find((line) => pattern.test(line))).find(Boolean)
  return (found ?? lines.at(-1) ?? '').trim().slice(0, 300)
}
