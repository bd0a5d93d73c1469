import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { absoluteKubeconfig, readContext } from './kubeconfig.ts'
import { closeServer, listenOnLoopback } from '../../../base/std/testing/listen.ts'
import { needsTool } from '../../../base/std/testing/needs-tool.ts'

const dir = mkdtempSync(join(tmpdir(), 'zonefall-kubeconfig-'))
afterAll(() => rmSync(dir, { recursive: true }))

/** An address on loopback that nobody listens on any more. */
async function closedAddress(): Promise<string> {
  const server = createServer()
  const { host } = new URL(await listenOnLoopback(server))
  await closeServer(server)
  return host
}

// The kubectl of Google's SDK asks the server for its version, even for `config view`.
const SERVER = `https://${await closedAddress()}`
const PROXY = await closedAddress()

function write(path: string, content: object | string): string {
  const file = join(dir, path)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content))
  return file
}

const context = (name: string, cluster = name, user = name) => ({
  name,
  context: { cluster, user },
})
const exec = { apiVersion: 'client.authentication.k8s.io/v1', interactiveMode: 'Never' }

write('a/ca.crt', 'CA of a')
write('a/pki/user.crt', 'certificate of a')
write('a/pki/user.key', 'key of a')
write('b/ca.crt', 'CA of b')
write('b/token', 'token of b\n')

const A = write('a/config', {
  'current-context': 'files',
  clusters: [
    { name: 'files', cluster: { server: `${SERVER}/a`, 'certificate-authority': 'ca.crt' } },
    {
      name: 'both',
      cluster: { server: `${SERVER}/k8s/clusters/c-1`, 'tls-server-name': 'a.test' },
    },
  ],
  users: [
    {
      name: 'files',
      user: { 'client-certificate': 'pki/user.crt', 'client-key': './pki/user.key' },
    },
    { name: 'both', user: { token: 'from a' } },
    { name: 'plugin', user: { exec: { ...exec, command: '../bin/plugin' } } },
  ],
  contexts: [context('files'), context('both'), context('relative', 'files', 'plugin')],
})
const B = write(
  'b/config',
  `
current-context: both
clusters:
- name: both
  cluster: {server: "${SERVER}/b", insecure-skip-tls-verify: true, proxy-url: "http://${PROXY}"}
- name: only-b
  cluster: {server: "${SERVER}/b", certificate-authority: ca.crt, insecure-skip-tls-verify: false}
users:
- name: both
  user: {username: b, password: b}
- name: only-b
  user: {tokenFile: token}
- name: by-path
  user:
    exec: {apiVersion: client.authentication.k8s.io/v1, command: aws, args: [eks, get-token], interactiveMode: Never}
contexts:
- name: both
  context: {cluster: only-b, user: only-b}
- name: only-b
  context: {cluster: only-b, user: only-b}
- name: by-path
  context: {cluster: only-b, user: by-path}
- name: across
  context: {cluster: files, user: both}
`,
)

interface Viewed {
  readonly clusters: readonly { readonly cluster: Record<string, unknown> }[]
  readonly users: readonly {
    readonly user: Record<string, unknown> & { exec?: { command: string } }
  }[]
}

/**
 * kubectl's view of the same files, in our form. For token files and commands it prints the path in
 * the kubeconfig, although it looks for them in the kubeconfig's folder when it uses them.
 */
function asKubectlReads(kubeconfig: string, name: string): object {
  const args = ['config', 'view', '--raw', '--flatten', '--minify', '--context', name, '-o', 'json']
  const env = { ...process.env, KUBECONFIG: kubeconfig }
  const output = execFileSync('kubectl', args, { env, cwd: dir, encoding: 'utf8' })
  const { clusters, users }: Viewed = JSON.parse(output)
  const { cluster = {} } = clusters[0] ?? {}
  const { user = {} } = users[0] ?? {}
  return {
    server: cluster['server'],
    caData: cluster['certificate-authority-data'],
    skipTLSVerify: cluster['insecure-skip-tls-verify'] ?? false,
    tlsServerName: cluster['tls-server-name'],
    proxyUrl: cluster['proxy-url'],
    certData: user['client-certificate-data'],
    keyData: user['client-key-data'],
    token: user['tokenFile'] === 'token' ? 'token of b' : user['token'],
    username: user['username'],
    command: user.exec?.command.replace(/^\.\./, dir),
  }
}

async function asWeRead(kubeconfig: string, name: string): Promise<object> {
  const { cluster, user, exec: plugin } = await readContext(kubeconfig, name)
  const { server, caData, skipTLSVerify, tlsServerName, proxyUrl } = cluster
  const { certData, keyData, token, username } = user
  return {
    server,
    caData,
    skipTLSVerify,
    tlsServerName,
    proxyUrl,
    certData,
    keyData,
    token,
    username,
    command: plugin?.command,
  }
}

const ABSENT = join(dir, 'absent')

test.runIf(needsTool('kubectl')).for([
  [[A], 'files'],
  [[A], 'both'],
  [[A], 'relative'],
  [[B], 'both'],
  [[A, B], 'both'],
  [[B, A], 'both'],
  [[A, ABSENT, B], 'across'],
  [[ABSENT, '', B, A], 'across'],
  [[A, B], 'only-b'],
  [[A, B], 'by-path'],
] as const)('%j, context %s: as kubectl reads it', async ([files, name]) => {
  const kubeconfig = files.join(delimiter)
  expect(await asWeRead(kubeconfig, name)).toEqual(asKubectlReads(kubeconfig, name))
})

test('the first file that has an entry wins, and each path counts from its own file', async () => {
  expect(await asWeRead([A, ABSENT, B].join(delimiter), 'both')).toMatchObject({
    server: `${SERVER}/k8s/clusters/c-1`,
    token: 'from a',
  })
  expect(await asWeRead([B, A].join(delimiter), 'both')).toMatchObject({
    caData: Buffer.from('CA of b').toString('base64'),
    token: 'token of b',
  })
  expect(await asWeRead(A, 'relative')).toMatchObject({ command: join(dir, 'bin/plugin') })
})

test('absolute paths name the same files from everywhere, a colon in a name too', () => {
  const odd = write('odd:name', '{}')
  expect(absoluteKubeconfig(odd)).toBe(odd)
  expect(absoluteKubeconfig(['x/config', '', B].join(delimiter))).toBe(
    [join(process.cwd(), 'x/config'), B].join(delimiter),
  )
})

const cluster = { name: 'c', cluster: { server: SERVER } }
test.for<[string, object | string, string, string]>([
  ['is not a kubeconfig', '{ this is: no: YAML', 'c', 'is not a kubeconfig'],
  [
    'has a number for a token',
    { users: [{ name: 'c', user: { token: 1 } }] },
    'c',
    'is not a kubeco',
  ],
  ['lacks the context', { contexts: [context('d')] }, 'c', 'has no context c.'],
  ['lacks the cluster', { contexts: [context('c', 'x')] }, 'c', 'wants the cluster x, which isn’t'],
  [
    'lacks the user',
    { clusters: [cluster], contexts: [context('c', 'c', 'x')] },
    'c',
    'wants the user x, which isn’t in the kubeconfig',
  ],
  [
    'has no server',
    { clusters: [{ name: 'c', cluster: {} }], contexts: [context('c', 'c', '')] },
    'c',
    'has no server with an address',
  ],
  [
    'names a file that is not there',
    {
      clusters: [cluster],
      users: [{ name: 'c', user: { 'client-certificate': 'gone.crt' } }],
      contexts: [context('c')],
    },
    'c',
    `The client-certificate ${join(dir, 'gone.crt')}, which the kubeconfig names, can’t be read.`,
  ],
  [
    'has a name for TLS that client-node forgets',
    {
      clusters: [
        {
          name: 'c',
          cluster: { server: SERVER, 'tls-server-name': 'x', 'proxy-url': `socks5://${PROXY}` },
        },
      ],
      users: [{ name: 'c', user: {} }],
      contexts: [context('c')],
    },
    'c',
    'has a tls-server-name and a SOCKS proxy',
  ],
  [
    'acts as groups',
    {
      clusters: [cluster],
      users: [{ name: 'c', user: { as: 'x', 'as-groups': ['y'] } }],
      contexts: [context('c')],
    },
    'c',
    'has as-groups, which zonefall can’t send',
  ],
])('one that %s is refused', async ([, content, name, message]) => {
  await expect(readContext(write('broken', content), name)).rejects.toMatchObject({
    name: 'PreflightError',
    message: expect.stringContaining(message.replaceAll('’', "'")),
  })
})

const PLAIN = `contexts: [{ name: c, context: { cluster: c, user: c } }]
users: [{ name: c, user: { token: t } }]
clusters:
- name: c
  cluster:
    insecure-skip-tls-verify: true
    server: ${SERVER}
`
test.for<[string, string | Buffer]>([
  ['UTF-16', Buffer.from(`\u{FEFF}${PLAIN}`, 'utf16le')],
  ['yes for true', PLAIN.replace('true', 'yes')],
  ['a key twice', `users: []\n${PLAIN}`],
  ['CR as line end', PLAIN.replaceAll('\n', '\r')],
  ['a merge', PLAIN.replace(/server: (.*)/, '<<: { server: "$1" }')],
])('a kubeconfig with %s is read, as by kubectl', async ([, content]) => {
  const file = write('variant', PLAIN)
  const plain = await readContext(file, 'c')
  writeFileSync(file, content)
  expect(await readContext(file, 'c')).toEqual(plain)
})

const withUser = (user: string): string => PLAIN.replace('{ token: t }', user)
const withExec = (fields: string): string =>
  withUser(
    `{ exec: { apiVersion: client.authentication.k8s.io/v1beta1, command: absent-plugin, ${fields} } }`,
  )

test.runIf(needsTool('kubectl')).for<[string, string]>([
  ['empty impersonation', withUser('{ token: t, as-user-extra: {}, as-groups: [], as-uid: "" }')],
  ['an empty interactiveMode', withExec('interactiveMode: ""')],
  ['variables without a value', withExec('env: [{ name: A, value: null }, { name: B }]')],
  ['an empty argument', withExec('args: [eks, null]')],
  ['another cluster without content', `${PLAIN}- name: other\n`],
  ['a cluster without a name', `${PLAIN}- cluster: { server: "${SERVER}/d" }\n`],
  ['an empty entry', `${PLAIN}-\n`],
  ['an extension without content', `${PLAIN}    extensions: [{ name: x }]\n`],
  ['another context without content', PLAIN.replace('contexts: [', 'contexts: [{ name: o }, ')],
  [
    'other users that are incomplete',
    PLAIN.replace(
      'users: [',
      'users: [{ name: o, user: { exec: { interactiveMode: x } } }, { name: p, user: { auth-provider: {} } }, ',
    ),
  ],
])('one with %s: as kubectl reads it', async ([, content]) => {
  const file = write('incomplete', content)
  expect(await asWeRead(file, 'c')).toEqual(asKubectlReads(file, 'c'))
})

test.for([
  [withUser('{ exec: {} }'), 'without a command'],
  [withExec('interactiveMode: never'), 'unknown interactiveMode'],
  [withUser('{ as: x, as-user-extra: { a: [b] } }'), 'has as-user-extra'],
] as const)('the user in use must be complete: %#', async ([content, message]) => {
  await expect(readContext(write('incomplete', content), 'c')).rejects.toThrow(message)
})

test('a field of the wrong type is named in the first line of the cause', async () => {
  await expect(
    readContext(write('typed', PLAIN.replace('token: t', 'token: 1')), 'c'),
  ).rejects.toMatchObject({
    cause: { message: expect.stringMatching(/^users\[0\]\.user\.token: .*expected string/) },
  })
})
