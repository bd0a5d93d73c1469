import type { V1StorageClass } from '@kubernetes/client-node'
import { expect, test } from 'vitest'
import { LOCAL_DISKS } from '../../../base/model/lab-shape.ts'
import { modelFor } from './operator-claims.ts'

const classOf = (name: string, provisioner = 'ebs.csi.aws.com') => ({
  metadata: { name },
  provisioner,
})

function chosen(wanted: string | undefined, brought: V1StorageClass[], more: V1StorageClass[]) {
  const onLab = (name: string | undefined) =>
    [classOf('gp3'), ...more].find(({ metadata }) => metadata?.name === name)
  return modelFor(wanted, brought, onLab, 'run-k3f9')?.metadata?.name
}

test.for(['standard', 'local-path', undefined])('gp3 stands for the class %s', (wanted) => {
  expect(chosen(wanted, [], [])).toBe('gp3')
})

test('EBS never stands for an instance store', () => {
  const { name, provisioner } = LOCAL_DISKS.instanceStore
  expect(chosen('db-nvme', [], [classOf(name, provisioner)])).toBe(name)
  expect(() => chosen('db-nvme', [], [])).toThrow('only EBS')
  expect(() => chosen('fast', [classOf('fast', 'topolvm.io')], [classOf('fast-k3f9')])).toThrow(
    'only EBS',
  )
})

test('a class of the manifests counts for more than its name', () => {
  expect(chosen('nvme', [classOf('nvme')], [classOf('nvme-k3f9')])).toBe('nvme-k3f9')
})
