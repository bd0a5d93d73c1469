import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test, vi } from 'vitest'
import { CredentialPlugin } from './credential-plugin.ts'
import type { ExecEntry } from './kubeconfig.ts'

const dir = mkdtempSync(join(tmpdir(), 'zonefall-plugin-'))
afterAll(() => rmSync(dir, { recursive: true }))

const apiVersion = 'client.authentication.k8s.io/v1'
const execCluster = { server: 'https://c:6443', config: { audience: 'x' } }
let made = 0

/**
 * A plugin that records each call and then runs a script. In the script, `say TOKEN [EXPIRY]` gives
 * the answer.
 */
function pluginOf(script: string, entry: Partial<ExecEntry> = {}) {
  made += 1
  const command = join(dir, `plugin-${made}`)
  const calls = `${command}.calls`
  writeFileSync(
    command,
    `#!/bin/sh
echo "$KUBERNETES_EXEC_INFO" >> ${calls}
say() {
  echo '{"apiVersion":"${apiVersion}","kind":"ExecCredential","status":{"token":"'$1'","expirationTimestamp":'\${2:-null}'}}'
}
${script}
`,
  )
  chmodSync(command, 0o700)
  return {
    command,
    plugin: CredentialPlugin.of({ apiVersion, command, ...entry }, { execCluster }),
    calls: (): unknown[] =>
      readFileSync(calls, 'utf8')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
  }
}

test('credentials are asked for once, again when they expire, and when they are refused', async () => {
  const soon = new Date(Date.now() + 1500).toISOString()
  const { plugin, calls } = pluginOf(`
if [ $(wc -l < $0.calls) = 1 ]; then say first '"${soon}"'; else say later-$$; fi`)
  const both = await Promise.all([plugin.credentials(), plugin.credentials()])
  expect(both.map(({ token }) => token)).toEqual(['first', 'first'])
  expect(calls()).toHaveLength(1)
  await new Promise((resolve) => setTimeout(resolve, Date.parse(soon) - Date.now() + 1))
  const second = await plugin.credentials()
  expect(second.token).toMatch(/^later-/)
  expect(await plugin.credentials()).toBe(second)
  const [third, same] = await Promise.all([plugin.credentials(second), plugin.credentials(second)])
  expect([third.token === second.token, same === third]).toEqual([false, true])
  // A client that is refused later gets the present credentials.
  expect(await plugin.credentials(second)).toBe(third)
  expect(calls()).toHaveLength(3)
})

test('nobody waits for credentials that are asked for before the last ones expire', async () => {
  const startMs = Date.now()
  const expiry = new Date(startMs + 600_000).toISOString()
  const { plugin, calls } = pluginOf(`say token-$$ '"${expiry}"'`)
  const first = await plugin.credentials()
  vi.useFakeTimers({ toFake: ['Date'], now: startMs + 500_000 })
  try {
    expect(plugin.current).toBe(first)
    vi.setSystemTime(startMs + 550_000)
    expect(plugin.current).toBe(first)
    await vi.waitFor(() => expect(plugin.current).not.toBe(first), 20_000)
    expect(calls()).toHaveLength(2)
    vi.setSystemTime(startMs + 600_000)
    expect(plugin.current).toBeUndefined()
  } finally {
    vi.useRealTimers()
  }
})

test('the command is told what the protocol says, and has its variables', async () => {
  const spec = { interactive: false }
  const plain = pluginOf('say "$WHO"', { env: [{ name: 'WHO', value: 'me' }] })
  expect(await plain.plugin.credentials()).toMatchObject({ token: 'me', expiresAtMs: Infinity })
  expect(plain.calls()).toEqual([{ kind: 'ExecCredential', apiVersion, spec }])
  const curious = pluginOf('say x', { provideClusterInfo: true })
  await curious.plugin.credentials()
  expect(curious.calls()).toMatchObject([{ spec: { ...spec, cluster: execCluster } }])
})

test('a plain name is looked for on the PATH of zonefall, not on that of the entry', async () => {
  const { command } = pluginOf('say found')
  const entry = { apiVersion, command: command.slice(dir.length + 1) }
  const env = [{ name: 'PATH', value: `${dir}:/usr/bin:/bin` }]
  const lost = CredentialPlugin.of({ ...entry, env }, { execCluster })
  await expect(lost.credentials()).rejects.toThrow("isn't installed")
  const path = process.env['PATH']
  process.env['PATH'] = `${dir}:${path}`
  try {
    expect(await lost.credentials()).toMatchObject({ token: 'found' })
  } finally {
    process.env['PATH'] = path
  }
})

test('a command that worked before gets more than one try', async () => {
  const { plugin } = pluginOf(`
case $(wc -l < $0.calls) in 1) say first ;; 2) echo throttled >&2; exit 1 ;; *) say third ;; esac`)
  const first = await plugin.credentials()
  expect(await plugin.credentials(first)).toMatchObject({ token: 'third' })
})

test.for<[string, string, Partial<ExecEntry>, string, string]>([
  [
    'is not there',
    '',
    { command: 'no-such-command', installHint: 'Get it from the platform team.' },
    "The command no-such-command, which gives the credentials, isn't installed.",
    'Get it from the platform team.',
  ],
  [
    'fails',
    'echo first; echo "a warning" >&2; echo "The SSO session has expired." >&2; exit 255',
    {},
    'failed: The SSO session has expired.',
    'Log in again',
  ],
  ['fails without a word', 'exit 3', {}, 'failed: it ended with 3 and said nothing.', 'Log in'],
  ['says something else', 'echo secret', {}, 'gave no ExecCredential in JSON.', 'Log in'],
  ['gives nothing', 'say ""', {}, 'gave neither a token nor a certificate.', 'Log in'],
  [
    'speaks another version',
    'say x',
    { apiVersion: 'client.authentication.k8s.io/v1beta1' },
    `speaks ${apiVersion}, and the kubeconfig wants client.authentication.k8s.io/v1beta1.`,
    'Log in',
  ],
  [
    'must ask a person',
    'say x',
    { interactiveMode: 'Always' },
    'wants to ask something, and there is no terminal.',
    'Log in',
  ],
])('a command that %s is told in a sentence', async ([, script, entry, message, hint]) => {
  await expect(pluginOf(script, entry).plugin.credentials()).rejects.toMatchObject({
    name: 'LoginError',
    message: expect.stringContaining(message),
    hint: expect.stringContaining(hint),
  })
})
