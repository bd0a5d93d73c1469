import { expect, test } from 'vitest'
import { borrowApiServer } from '../../lib/cluster/kube/testing/borrow-api-server.ts'
import { runCommand } from '../benches/run-command.ts'

test('on tainted nodes, plan first asks for the consent, and doctor names a mistake in it', async () => {
  await using api = await borrowApiServer()
  const { cluster, kubeconfig, context } = api
  for (const zone of ['a', 'b', 'c']) {
    await api.addNode(zone, zone)
    const body = await cluster.core.readNode({ name: zone })
    Object.assign(body.metadata?.labels ?? {}, { 'eks.amazonaws.com/nodegroup': 'chaos' })
    body.spec = { taints: [{ key: 'team', value: 'qa', effect: 'NoSchedule' }] }
    await cluster.core.replaceNode({ name: zone, body })
  }
  const target = ['--target=kubeconfig', `--kubeconfig=${kubeconfig}`, `--context=${context}`]

  const plan = await runCommand(['plan', 'etcd', ...target, '--node-groups=chaos'])
  expect(plan.code).toBe(3)
  expect(plan.stdout + plan.stderr).toContain('has not consented')

  const { metadata } = await cluster.core.readNamespace({ name: 'kube-system' })
  const data = {
    clusterUid: metadata?.uid ?? '',
    nodeGroups: 'chaos',
    tolerateTaintsOf: 'chaoss',
    faults: 'cordon-zone',
  }
  await cluster.core.createNamespace({ body: { metadata: { name: 'zonefall' } } })
  const body = { metadata: { name: 'consent' }, data }
  await cluster.core.createNamespacedConfigMap({ namespace: 'zonefall', body })
  const { stdout } = await runCommand(['doctor', ...target, '--json'])
  expect(stdout).toContain('names chaoss, but no node is in such a group.')
})
