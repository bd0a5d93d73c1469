import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { interfacesIn } from './network-acls.ts'
import { calledActions } from './testing/called-actions.ts'
import { loadRequestCheck } from './testing/check-request.ts'
import { DONE, scriptedEc2 } from './testing/scripted-ec2.ts'

test('each list that zonefall reads asks for the managed resources, if EC2 can hide them', async () => {
  const sources = globSync('lib/**/*.ts', {
    cwd: INSTALL_ROOT,
    exclude: ['**/*.test.ts', '**/testing/**'],
  })
  const check = await loadRequestCheck('@aws-sdk/client-ec2')
  const mayHide = [
    ...calledActions(sources.map((file) => readFileSync(join(INSTALL_ROOT, file), 'utf8'))),
  ]
    .flatMap((action) => /^ec2:(.+)/.exec(action)?.[1] ?? [])
    .filter((action) => check(action, { IncludeManagedResources: true }).length === 0)

  const script = Object.fromEntries([...mayHide, 'DescribeSnapshots'].map((one) => [one, [DONE]]))
  await using scripted = await scriptedEc2(script, 0)
  const { ec2, requests } = scripted
  await interfacesIn(ec2, 'subnet-1')
  await ec2.listInstances(['i-1'])
  await ec2.listVolumes(['i-1'], 'attachment.instance-id')
  await ec2.listSnapshots()

  const complete = requests.filter((form) => form.get('IncludeManagedResources') === 'true')
  expect(complete.map((form) => form.get('Action') ?? '').toSorted()).toEqual(mayHide.toSorted())
})
