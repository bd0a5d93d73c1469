import { spawnSync } from 'node:child_process'
import { chmodSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { hideSecrets } from '../../lib/base/std/known-secrets.ts'
import { needsTool } from '../../lib/base/std/testing/needs-tool.ts'
import { renderChart } from '../../lib/cluster/manifests/read/helm.ts'
import { renderKustomization } from '../../lib/cluster/manifests/read/kustomize.ts'
import { makeSurvey } from '../../lib/cli/survey/survey.ts'
import { postgres } from '../../lib/cli/survey/testing/results.ts'
import { repositoryOf } from '../../lib/cluster/manifests/testing/repository.ts'
import { withoutLogin } from '../../lib/cluster/manifests/repository/source.ts'

const MAIN = join(import.meta.dirname, '../../lib/cli/main.ts')

function zonefall(cwd: string, args: string, env: NodeJS.ProcessEnv = {}) {
  const options = { cwd, encoding: 'utf8', env: { ...process.env, ...env } } as const
  return spawnSync(process.execPath, [MAIN, ...args.split(' ')], options)
}

const secret = (entry: string, at: number) =>
  `apiVersion: v1\nkind: Secret\nmetadata: { name: s${at} }\nstringData:\n  ${entry}\n`
const pod = (name: string, value: string) =>
  `apiVersion: v1\nkind: Pod\nmetadata: { name: p }\nspec:\n  containers:\n    - name: c\n      image: c\n      env:\n        - name: ${name}\n          value: ${value}\n`

test('no output of a survey has a password', () => {
  const entries = [
    ...['*', '>', '|', '!', '!!', '&a *', '@', '%', '`', '"', '{', '['].map(
      (start, at) => `password: ${start}hush${at}word`,
    ),
    'dsn: *hush<&>"word',
    'token: *hushword,more',
    'password: !hushtag x',
    'password: 07391',
    'password: 739173917391739173917391',
    'password: 0x7391aa',
  ]
  const env = [
    { name: 'A', value: '${ROOT_PASSWORD:=hush-default}' },
    { name: 'DB_PASSWORD', value: '${LOGIN:=hushsecond}' },
    { name: 'B', value: '${DSN:=postgresql://app:hush-in-url@db/app}' },
  ]
  const root = repositoryOf({
    'db.yaml': postgres('orders', 1, { env }),
    ...Object.fromEntries(entries.map((entry, at) => [`apps/${at}.yaml`, secret(entry, at)])),
    'apps/number.yaml': pod('MYSQL_PASSWORD', '73915582046'),
    'apps/octal.yaml': pod('rootPwd', '0731731'),
    'apps/key.yaml': pod('API_KEY', '7391000'),
    'apps/alias.yaml': pod('MYSQL_PWD', '*hushalias'),
    'overlay/kustomization.yaml': 'secretGenerator:\n  - literals:\n      - *hushliteral\n',
  })
  const text = zonefall(root, 'survey -f . --verbose --junit s.xml --sarif s.sarif')
  const json = zonefall(root, 'survey -f . --json --fail-on high')
  const files = ['s.xml', 's.sarif'].map((name) => readFileSync(join(root, name), 'utf8'))
  for (const output of [text.stdout + text.stderr, json.stdout + json.stderr, ...files]) {
    expect(output).toContain('[redacted]')
    expect(output.match(/.*(hush|7391|731731).*/g)).toBeNull()
  }
  expect(JSON.parse(json.stdout).databases).toMatchObject([{ result: 'at-risk' }])
}, 120_000)

test.runIf(needsTool('helm') && needsTool('kubectl'))(
  'no message of helm or kustomize has a password',
  async () => {
    const root = repositoryOf({
      'chart/Chart.yaml': { apiVersion: 'v2', name: 'etcd', version: '1.0.0' },
      'chart/values.yaml': 'login: *hushvalue\n',
      'alias/kustomization.yaml': { resources: ['secret.yaml'] },
      'alias/secret.yaml': secret('login: *hushfile', 0),
      'literals/kustomization.yaml': {
        secretGenerator: [{ name: 'a', literals: ['login=hushfirst', 'hushsecond'] }],
      },
    })
    for (const render of [
      () => renderChart(join(root, 'chart'), {}),
      () => renderKustomization(join(root, 'alias')),
      () => renderKustomization(join(root, 'literals')),
    ]) {
      const printed = await render().catch((error: Error) => hideSecrets(error.message))
      expect(printed).toContain('[redacted]')
      expect(printed).not.toContain('hush')
    }
  },
)

test('the terminal hides a secret that its command knows nothing of, and JSON stays whole', () => {
  const root = repositoryOf({ 'runs/a/journal.ndjson': '?', 'runs/a/run.json': '{}' })
  const env = { MY_TOKEN: 'may have left', OTHER_TOKEN: 'failed' }
  const { stdout, stderr } = zonefall(root, 'cleanup --out runs --json', env)
  expect(JSON.parse(stdout)).toEqual([
    { run: 'a', outcome: 'failed', text: expect.stringContaining('Run a [redacted] changes') },
  ])
  expect(stderr).toContain('Run a [redacted] changes')
}, 120_000)

const application = (parameters: readonly object[]) => ({
  source: { repoURL: 'https://charts.example.com', chart: 'etcd', helm: { parameters } },
})
const objectOf = (kind: string, spec: object, apiVersion = 'argoproj.io/v1alpha1') => ({
  apiVersion,
  kind,
  metadata: { name: 'etcd' },
  spec,
})

/** A `yq` for the one form of query that a printed command has, and a `helm` that prints its arguments. */
const PROGRAMS = {
  'bin/yq': `#!${process.execPath}
    const [, , , query, file] = process.argv
    console.log(Function('o', 'return o' + query.split(' | ')[1])(require(file)))`,
  'bin/helm': `#!/bin/sh\nprintf '%s\\n' "$@"`,
}

/** The printed command for an object, and the values that it gives to helm. */
async function rendered(object: object, others: object = {}) {
  const root = repositoryOf({ "it's here.json": JSON.stringify(object), ...others, ...PROGRAMS })
  for (const name of Object.keys(PROGRAMS)) chmodSync(join(root, name), 0o755)
  const [{ render = '' } = {}] = (await makeSurvey({ file: [root] })).databases
  const env = { PATH: `${root}/bin:${process.env['PATH']}` }
  const command = render.replace(/ \| npx zonefall survey -f -$/, '')
  const { stdout, stderr } = spawnSync('sh', ['-c', command], { env, encoding: 'utf8' })
  return {
    render,
    stderr,
    values: stdout.match(/^--set.*\n.*/gm)?.map((one) => one.replace('\n', ' ')),
  }
}

test('a printed command gives helm the values of an Application, and shows no password', async () => {
  const shown = {
    'spread.topologyKey': 'topology.kubernetes.io/zone',
    'auth.usePassword': 'false',
    'auth.existingSecret': 'etcd-login',
    'persistence.size': '20Gi',
    'extraEnvVars[0].name': 'DB_PASSWORD',
  }
  const hidden = {
    'auth.rootPwd': 'hush',
    'auth.token': `hush 'a' "$(b)"`,
    'metrics.dataSource': 'postgresql://app:hush@orders/app',
    'extraEnvVars[0].value': 'hush',
    'something.else': 'hush4711x',
    flags: '--requirepass hush',
  }
  const all = Object.entries({ ...shown, ...hidden })
  const parameters = [
    ...all.map(([name, value]) => ({ name, value })),
    { name: 'auth.password', value: 'hush,a\\,b' },
    { name: 'image.tag', value: '3.5', forceString: true },
  ]
  const repository = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'charts' },
    stringData: { url: 'https://charts.example.com' },
  }
  const { render, values } = await rendered(objectOf('Application', application(parameters)), {
    'repository.yaml': repository,
  })
  expect(values).toEqual([
    ...all.map((one) => `--set ${one.join('=')}`),
    String.raw`--set auth.password=hush\,a\,b`,
    '--set-string image.tag=3.5',
  ])
  expect(render).not.toMatch(/hush|redacted/)
  for (const one of Object.entries(shown)) expect(render).toContain(one.join('='))
})

test("the same holds for k3s's charts", async () => {
  const set = { 'auth.password': 'hush', replicas: 3 }
  const chart = objectOf('HelmChart', { chart: 'etcd', set }, 'helm.cattle.io/v1')
  expect(await rendered(chart)).toMatchObject({
    render: expect.not.stringContaining('hush'),
    values: ['--set-string auth.password=hush', '--set replicas=3'],
  })
})

test("a command asks for a generator's password, and renders nothing without it", async () => {
  const template = { spec: application([{ name: 'auth.password', value: '{{login}}' }]) }
  const generators = [{ list: { elements: [{ login: 'hush' }] } }]
  expect(await rendered(objectOf('ApplicationSet', { generators, template }))).toEqual({
    render: expect.not.stringContaining('hush'),
    stderr: expect.stringContaining('VALUE_OF_auth_password'),
    values: undefined,
  })
})

test("a Secret's ordinary words spoil no command and no fix", () => {
  const stringData = { database: 'billing', mode: 'topology', password: 'run' }
  const root = repositoryOf({
    'billing=prod/db.yaml': [
      postgres('orders', 3, { affinity: {} }),
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, stringData },
    ],
  })
  const [database] = JSON.parse(zonefall(root, 'survey -f . --json').stdout).databases
  expect(database.run).toBe('npx zonefall run --manifests ./billing=prod')
  expect(JSON.stringify(database.risks)).toContain('topologySpreadConstraints')
}, 120_000)

test('no hint has a context, a profile or a kubeconfig without quotes', () => {
  const bare = String.raw`(?<!sh\x60.{0,200})--(context|kubeconfig|profile) \$\{(?!shellWord|\[)`
  const root = join(import.meta.dirname, '../..')
  const found = globSync('{lib,fixtures}/**/*.ts', {
    cwd: root,
    exclude: ['**/*.test.ts', '**/testing/**'],
  }).filter((file) => new RegExp(bare).test(readFileSync(join(root, file), 'utf8')))
  expect(found).toEqual([])
})

test.for([
  ['https://bot:Qq/q7Hunter@charts.example/y', 'https://charts.example/y'],
  [
    'https://charts.example/y?token=Rrr8Hunter&a=b',
    'https://charts.example/y?token=[redacted]&a=b',
  ],
  [
    'https://charts.example/y?private_token=$TOKEN',
    'https://charts.example/y?private_token=$TOKEN',
  ],
  ['oci://charts.example:5000/y@sha256:00', 'oci://charts.example:5000/y@sha256:00'],
])('the repository %s is printed as %s', ([url, printed]) => {
  expect(hideSecrets(withoutLogin(url!))).toBe(printed)
})
