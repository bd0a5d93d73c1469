import type { V1Node, V1Pod } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { dnsInOneZone } from './where-helpers-run.ts'

const nodes: V1Node[] = ['a1', 'a2', 'b1'].map((name) => ({
  metadata: { name, labels: { 'topology.kubernetes.io/zone': name.charAt(0) } },
}))
const dns = (nodeName: string, phase = 'Running'): V1Pod => ({
  metadata: { labels: { 'k8s-app': 'kube-dns' } },
  spec: { nodeName, containers: [] },
  status: { phase },
})

test.for([
  ['two zones', [dns('a1'), dns('b1')], []],
  ['two nodes of one zone', [dns('a1'), dns('a2')], ['rollout restart deployment coredns']],
  ['one zone, with a dead pod in another', [dns('a1'), dns('b1', 'Failed')], ['--replicas 2']],
] as const)('DNS in %s', ([, pods, fixes]) => {
  expect(dnsInOneZone({ pods, nodes }).map(({ todo }) => todo)).toEqual(
    fixes.map((fix) => expect.stringContaining(fix)),
  )
})
