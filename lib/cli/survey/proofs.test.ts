import { expect, test, vi } from 'vitest'
import { discover } from '../../discovery/topology/discover.ts'
import { nodes, workload } from '../../discovery/survey/testing/objects.ts'
import { viewOfObjects } from '../../discovery/topology/view-of-objects.ts'
import { proofsOf } from './proofs.ts'

test('only a database that a run can test gets a command, which a shell reads as written', () => {
  const objects = [
    ...nodes(),
    ...workload('orders', 'spilo-17', 'a1 b1 c1'),
    ...workload('heap', 'mysql', 'a1 a2'),
    ...workload('ring', 'scylla', 'a1 b1 c1'),
  ]
  const { view } = viewOfObjects(objects.map((object) => ({ object, origin: 'test' })))
  expect(proofsOf(discover(view), view, { context: 'my $tage' })).toEqual({
    'shop/orders':
      "npx zonefall run --existing shop/orders --target kubeconfig --context 'my $tage'",
  })
})

test('the command for a lab needs no consent, and names a lab that is not the default', () => {
  vi.stubEnv('ZONEFALL_LAB', undefined)
  const objects = [...nodes(), ...workload('orders', 'spilo-17', 'a1 b1 c1')]
  const { view } = viewOfObjects(objects.map((object) => ({ object, origin: 'test' })))
  const proofOn = (context: string) => proofsOf(discover(view), view, { context })['shop/orders']
  const command = 'npx zonefall run --existing shop/orders --target lab'
  expect(proofOn('zonefall-lab-default')).toBe(command)
  expect(proofOn('zonefall-lab-two')).toBe(`ZONEFALL_LAB=two ${command}`)
  vi.unstubAllEnvs()
})
