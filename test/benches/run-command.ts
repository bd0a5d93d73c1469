import { realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { format } from 'node:util'
import { vi } from 'vitest'
import { config } from 'zod'

export interface CommandResult {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/** Node's own loader imports users' files as the command does, and keeps the modules for all test files. */
const cli: typeof import('../../lib/cli/start.ts') = createRequire(import.meta.url)(
  '../../lib/cli/start.ts',
)

/**
 * Runs a command of zonefall in this process, one at a time. Tests of signals, pipes and the
 * terminal's redaction need a child process instead.
 */
export async function runCommand(
  args: readonly string[],
  { cwd = '.', env = {} }: { readonly cwd?: string; readonly env?: NodeJS.ProcessEnv } = {},
): Promise<CommandResult> {
  const printed = { stdout: '', stderr: '' }
  using restore = new DisposableStack()
  for (const [stream, method] of [
    ['stdout', 'log'],
    ['stderr', 'error'],
  ] as const) {
    const write = (text: unknown): boolean => {
      printed[stream] += String(text)
      return true
    }
    restore.use(vi.spyOn(process[stream], 'write').mockImplementation(write))
    restore.use(
      vi
        .spyOn(console, method)
        .mockImplementation((...all: unknown[]) => void write(`${format(...all)}\n`)),
    )
  }
  const before = { cwd: realpathSync.native('.'), env: { ...process.env } }
  restore.defer(() => {
    process.chdir(before.cwd)
    for (const name of Object.keys(env)) delete process.env[name]
    Object.assign(process.env, before.env)
    process.exitCode = undefined
    // A survey of files turns this on.
    config({ jitless: false })
  })
  process.chdir(cwd)
  Object.assign(process.env, env)
  return { code: await cli.main(args), ...printed }
}
