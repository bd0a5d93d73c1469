import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Service } from './service.ts'

/** Runs a service to its end. Returns the news of its death, and its whole log. */
async function dying(
  [command, ...args]: readonly [string, ...string[]],
  env?: NodeJS.ProcessEnv,
): Promise<{ message: string; output: string }> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-service-'))
  const log = join(folder.path, 'log')
  const { message } = await new Promise<Error>((onDeath) => {
    Service.start({ name: 'etcd', log, command, args, env, onDeath })
  })
  return { message, output: await readFile(log, 'utf8') }
}

test.for([
  [undefined, ['HOME', 'PATH']],
  [{ AWS_REGION: 'us-east-1' }, ['AWS_REGION', 'HOME', 'PATH']],
] as const)("a service with the variables %o gets none of the user's", async ([own, names]) => {
  vi.stubEnv('https_proxy', 'http://127.0.0.1:1')
  onTestFinished(() => void vi.unstubAllEnvs())
  const { output } = await dying(['env'], own)
  expect(output.match(/^\w+/gm)?.toSorted()).toEqual(names)
})

test.for([
  ['seq 100000; exit 3', '(exit code 3). Its last lines are: 99996 99997 99998 99999 100000'],
  ['printf "no route" >&2; kill -9 $$', '(SIGKILL). Its last lines are: no route'],
  ['exit 0', '(exit code 0)'],
] as const)('the death of `%s` is told with its last lines', async ([script, told]) => {
  const { message } = await dying(['sh', '-c', script])
  expect(message.replaceAll('\n    ', ' ')).toBe(`etcd of the lab ended by itself ${told}`)
})
