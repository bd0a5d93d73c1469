import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { delimiter, join, relative } from 'node:path'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import { closeServer, listenOnLoopback } from '../../base/std/testing/listen.ts'
import { kubeconfigFor } from '../kube/testing/api-server.ts'
import { kubeconfigTarget, needContext } from './kubeconfig.ts'

const dir = mkdtempSync(join(tmpdir(), 'zonefall-target-'))
afterAll(() => rmSync(dir, { recursive: true }))
afterEach(() => void vi.unstubAllEnvs())

test('a run notes all files of KUBECONFIG, so that they are found from another folder', () => {
  const [a, b] = [join(dir, 'a'), join(dir, 'b')]
  vi.stubEnv('KUBECONFIG', [relative(process.cwd(), a), '', b].join(delimiter))
  expect(needContext({ context: 'c' }).kubeconfig).toBe([a, b].join(delimiter))
  const kubeconfig = relative(process.cwd(), b)
  expect(needContext({ context: 'c', kubeconfig }).kubeconfig).toBe(b)
})

test('without credentials a target is refused with the words of the command that gives them', async () => {
  const kubeconfig = join(dir, 'config')
  const script = 'echo "The SSO session has expired" >&2; exit 1'
  const apiVersion = 'client.authentication.k8s.io/v1'
  const exec = { apiVersion, command: 'sh', args: ['-c', script], interactiveMode: 'Never' }
  writeFileSync(
    kubeconfig,
    JSON.stringify({
      clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1:1' } }],
      users: [{ name: 'u', user: { exec } }],
      contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    }),
  )
  const target = await kubeconfigTarget({ kubeconfig, context: 'c', namespace: 'n' })
  const { signal } = new AbortController()
  await expect(target.start({ onStep: () => undefined, signal })).rejects.toMatchObject({
    name: 'PreflightError',
    message: 'The command sh, which gives the credentials, failed: The SSO session has expired.',
    hint: expect.stringContaining('Log in again'),
  })
})

test('an interrupt ends the wait for a silent API server', async () => {
  const interrupt = new AbortController()
  const silent = createServer(() => interrupt.abort(new Error('Interrupted.')))
  const kubeconfig = join(dir, 'silent')
  writeFileSync(kubeconfig, kubeconfigFor(await listenOnLoopback(silent), 'c'))
  const target = await kubeconfigTarget({ kubeconfig, context: 'c', namespace: 'x' })
  const starting = target.start({ onStep: () => undefined, signal: interrupt.signal })
  await expect(starting).rejects.toThrow('Interrupted.')
  await closeServer(silent)
})
