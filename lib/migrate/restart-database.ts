import { budgetMs } from '../base/std/budgets.ts'
import { until } from '../base/std/poll.ts'
import { readIdentity } from './identity.ts'
import { type InstanceShell, runOn, type ShellHost } from './instance-shell.ts'

/**
 * Restarts a machine's database if it doesn't serve, and waits until it does.
 *
 * @param restart command that restarts it there
 * @throws InconclusiveError when the command fails, WaitTimeoutError
 */
export async function restartDatabase(
  shell: InstanceShell,
  host: ShellHost,
  restart: string,
  signal?: AbortSignal,
): Promise<void> {
  const modeOf = async (): Promise<string | undefined> =>
    (await readIdentity(shell, host)).identity?.mode
  if ((await modeOf()) === 'NORMAL') return
  await runOn(shell, host, restart, budgetMs('ringUp'))
  await until(
    {
      what: `the database of ${host.instanceId} to serve`,
      budget: 'ringUp',
      intervalMs: 2000,
      signal,
    },
    async () => {
      const mode = await modeOf()
      return mode === 'NORMAL' || (mode ?? 'nobody answers')
    },
  )
}
