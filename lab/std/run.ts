import { partEnvironment } from './part-environment.ts'

/** Number of lines of a command's output that an error contains. */
const LAST_LINES = 10

/**
 * Runs a command on the host with zx, and returns its output without the white space around it.
 * Each value in the template is one argument, and each entry of a list is one, too:
 * run`ip link set ${name} up`.
 *
 * @throws Error with the command and the end of its output, if it fails or takes over 20 s
 */
export const run = runWithin(20_000)

/** Like `run`, with another time limit, and with `env` in place of the lab's environment. */
export function runWithin(timeoutMs: number, env?: NodeJS.ProcessEnv) {
  return async (pieces: TemplateStringsArray, ...values: readonly unknown[]): Promise<string> => {
    // Import this only now: it loads slowly, and no command runs if the lab is up already.
    const { $ } = await import('zx/core')
    // With a process group of its own, a late command also ends if it is just starting another one.
    const running = $({
      env: env ?? partEnvironment(),
      quiet: true,
      nothrow: true,
      timeout: timeoutMs,
      detached: true,
      // zx would give bash a socket as its input. Debian's bash then believes that it was started by
      // sshd, and runs ~/.bashrc before each command if no other shell did (no SHLVL, as in cron).
      stdio: ['ignore', 'pipe', 'pipe'],
    })(pieces, ...values)
    const { ok, stdout, stderr, signal, exitCode, duration } = await running
    // zx ends the child processes first, and a shell may then report success.
    const isLate = duration >= timeoutMs
    if (ok && !isLate) return stdout.trim()
    const said = stderr.trim().split('\n').slice(-LAST_LINES).join('\n')
    const why = isLate ? `took longer than ${timeoutMs / 1000} s` : said
    throw new Error(`${running.cmd}: ${why || (signal ?? `exit code ${exitCode}`)}`)
  }
}
