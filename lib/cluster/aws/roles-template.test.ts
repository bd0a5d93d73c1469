import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { $ } from 'zx/core'
import { accessPolicies, type Policies } from './access-policy.ts'
import { fitsIntoRole, rolesTemplate } from './roles-template.ts'

const CFN_LINT = '1.64.0'
const SESSION = 'arn:aws:sts::123456789012:assumed-role/AWSReservedSSO_Admin_0a1b/ada'

function policiesFor(groups: number): Promise<Policies> {
  return accessPolicies({
    region: 'ap-southeast-2',
    accountId: '123456789012',
    clusterName: 'databases-staging',
    vpcId: 'vpc-0123456789abcdef0',
    namespace: 'zonefall-runs',
    nodeGroups: Array.from({ length: groups }, (_, index) => `databases-on-demand-${index}`),
    subnetIds: Array.from({ length: 6 }, (_, index) => `subnet-0123456789abcdef${index}`),
  })
}

async function templateFor(callerArn: string): Promise<string> {
  return rolesTemplate({
    clusterName: 'c',
    role: 'zonefall',
    callerArn,
    policies: await policiesFor(3),
  })
}

/** Installs cfn-lint once for all clones. Returns its folder; undefined if there is no pip. */
async function installCfnLint(): Promise<string | undefined> {
  const pip = await $({ quiet: true, nothrow: true })`python3 -m pip --version`
  const [, python] = /\(python ([\d.]+)\)/.exec(pip.stdout) ?? []
  if (python === undefined) return undefined
  const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'zonefall')
  const folder = join(cache, `cfn-lint-${CFN_LINT}-python${python}`)
  if (existsSync(folder)) return folder
  await mkdir(cache, { recursive: true })
  const made = await mkdtemp(`${folder}-`)
  try {
    await $({
      quiet: true,
    })`python3 -m pip install --no-compile --target ${made} cfn-lint==${CFN_LINT}`
    // Another clone may have been faster.
    await rename(made, folder).catch(() => undefined)
  } finally {
    await rm(made, { recursive: true, force: true })
  }
  return folder
}

test(
  'the template passes cfn-lint, and a wrong one does not',
  { timeout: 300_000 },
  async ({ skip }) => {
    const folder = (await installCfnLint()) ?? skip('there is no pip to install cfn-lint with')
    // Without its bytecode, each start would compile cfn-lint and SymPy again.
    const env = { ...process.env, PYTHONPATH: folder, PYTHONDONTWRITEBYTECODE: '' }
    const lint = async (input: string): Promise<[number | null, string]> => {
      const { exitCode, stdall } = await $({
        input,
        env,
        quiet: true,
        nothrow: true,
      })`python3 ${folder}/bin/cfn-lint`
      return [exitCode, stdall.trim()]
    }
    const template = await templateFor(SESSION)
    const wrong = template.replace('ec2:StopInstances', 'ec2:HaltInstances')
    expect(await Promise.all([lint(template), lint(wrong)])).toEqual([
      [0, ''],
      [4, expect.stringMatching(/haltinstances/i)],
    ])
  },
)

test.for([
  ['arn:aws:iam::123456789012:user/ada', 'arn:aws:iam::123456789012:user/ada'],
  [
    'arn:aws-cn:sts::123456789012:assumed-role/admin/ada',
    'arn:aws-cn:iam::123456789012:role/admin,arn:aws-cn:iam::123456789012:role/*/admin',
  ],
] as const)('the role trusts the caller %s', async ([caller, users]) => {
  expect(parse(await templateFor(caller))).toHaveProperty('Parameters.Users.Default', users)
})

test('each role gets its own policy', async () => {
  const { run, heal, fis } = await policiesFor(3)
  expect(parse(await templateFor(SESSION))).toMatchObject({
    Resources: {
      RunRole: { Properties: { Policies: [{ PolicyDocument: JSON.parse(run) }] } },
      HealPolicy: { Properties: { PolicyDocument: JSON.parse(heal) } },
      FisPolicy: { Properties: { PolicyDocument: JSON.parse(fis) } },
    },
  })
})

test('the policy for 30 node groups fits into a role, and the one for 100 does not', async () => {
  expect(fitsIntoRole((await policiesFor(30)).run)).toBe(true)
  expect(fitsIntoRole((await policiesFor(100)).run)).toBe(false)
})
