import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { initCommand } from '../commands/init.ts'
import { nextSteps, type StepFacts } from './steps.ts'
import { commandsIn, commandsOfPage } from '../../../test/benches/eks-page.ts'

const facts: StepFacts = {
  target: 'eks',
  context: 'zonefall',
  adminContext: 'zonefall-admin',
  createsContext: true,
  role: 'zonefall',
  namespace: 'zonefall-runs',
  account: {
    accountId: '123456789012',
    region: 'us-east-1',
    clusterName: 'zonefall',
    callerArn: 'arn:aws:iam::123456789012:user/ada',
    profile: undefined,
  },
}

test('init prints the commands of docs/start/eks.md, in the same order', () => {
  const page = ['Access', 'Consent', 'The first run'].flatMap((heading) => commandsOfPage(heading))
  const at = (command: string): number =>
    page.findIndex((line) => line.startsWith(`npx zonefall ${command}`))
  expect(commandsIn(nextSteps(facts))).toEqual(page.slice(at('init') + 1, at('doctor') + 1))
})

test('a context that exists is not replaced', () => {
  expect(nextSteps({ ...facts, createsContext: false })).not.toContain('update-kubeconfig')
})

test('a shell reads the name of a context as one word', () => {
  const context = "Ada's $HOME cluster"
  const doctor = commandsIn(nextSteps({ ...facts, context })).at(-1)
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${doctor}`], { encoding: 'utf8' })
  expect(words.trim().split('\n').at(-1)).toBe(context)
})

test.for([
  ['--admin-context a', 'need --context'],
  ['--admin-context a --context a', 'must differ'],
  ['--context a --namespace zonefall', 'could change their own consent'],
  ['--context a --role zonefall-heal', 'neither zonefall-heal'],
] as const)('init %s is refused', async ([args, message]) => {
  const command = initCommand()
    .exitOverride()
    .configureOutput({ writeErr: () => undefined })
  await expect(command.parseAsync(args.split(' '), { from: 'user' })).rejects.toThrow(message)
})
