import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { $ } from 'zx/core'
import { LAB_COMMAND } from '../../lib/cluster/targets/lab.ts'

const NAME = 'broken'
const SUPERVISE = join(import.meta.dirname, '../benches/supervise.ts')
const PATIENT = { timeout: 120_000, interval: 100 }
const shell = $({ quiet: true })

async function lab(...args: string[]): Promise<string> {
  return (await shell`${LAB_COMMAND} --name ${NAME} ${args}`).stdout.trim()
}

test('a run names each part of its lab that dies, and stops without etcd', async () => {
  await using out = await mkdtempDisposable(join(tmpdir(), 'zonefall-out-'))
  onTestFinished(async () => void (await lab('down')), 60_000)
  await lab('up', '--zones', '1', '--timers', 'short')
  const args = ['lab', NAME, 'demo', out.path, '{}', 'hangs/one']
  const run = shell({ nothrow: true })`exec ${process.execPath} ${SUPERVISE} ${args}`
  let output = ''
  run.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()))
  const latest = (file: string): Promise<string> => readFile(join(out.path, 'latest', file), 'utf8')
  await vi.waitFor(
    async () => expect(await latest('timeline.ndjson')).toContain('test.stands'),
    PATIENT,
  )

  // The machine's init ends on this signal, as after `poweroff`. The shell may end with it.
  await lab('ssh', 'ip-10-0-1-10', 'sh', '-c', 'kill -TERM 1').catch(() => undefined)
  await vi.waitFor(() => expect(output).toContain('The run goes on, but the machine'), PATIENT)

  const etcd = `etcd --data-dir=${dirname(await lab('kubeconfig'))}/`
  process.kill(Number((await shell`exec pgrep --full ${etcd}`).stdout), 'SIGKILL')
  const { exitCode, stdall } = await run
  const what = 'etcd of the lab ended by itself (SIGKILL)'
  expect(stdall).toContain(`Stopping the run, because ${what}.`)
  expect(stdall).toMatch(/etcd\.log ends with:\n.* > \S/)
  expect(exitCode).toBe(5)
  expect(JSON.parse(await latest('report.json'))).toMatchObject({
    verdictText: `zonefall itself failed: ${what}`,
    results: [{ outcome: 'unknown', reason: `The run was stopped, because ${what}.` }],
  })
}, 300_000)
