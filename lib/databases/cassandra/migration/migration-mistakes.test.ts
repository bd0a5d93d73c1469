import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../../base/std/installation.ts'
import { loadManifests } from '../../../cluster/manifests/manifests.ts'
import { findWorkload } from '../../../cluster/manifests/workload/workload.ts'
import { requesting, setting, templateNamedAndProvisioned } from './migration-mistakes.ts'

const CQL_PORT = 9042
const manifests = loadManifests(`${INSTALL_ROOT}/manifests/cassandra-migrated`)

test('a template of another name is what the pods mount, and its class makes volumes', async () => {
  const before = await manifests
  const after = templateNamedAndProvisioned('data')(before)
  expect(findWorkload(after, CQL_PORT, 'default').sets[0].claims).toEqual([
    { template: 'data', storageClass: 'migrated' },
  ])
  const text = JSON.stringify(after)
  expect(text).toContain('"volumeMounts":[{"name":"data","mountPath":"/var/lib/cassandra"}]')
  expect(text).toContain('"provisioner":"ebs.csi.aws.com"')
  expect(text).not.toContain('no-provisioner')
  expect(text).not.toContain('"cassandra-data"')
  // The original objects stay as they are.
  expect(JSON.stringify(before)).toContain('no-provisioner')
})

test('each mistake changes what it is about, and nothing else', async () => {
  const before = JSON.stringify(await manifests)
  const rack = JSON.stringify(setting('CASSANDRA_RACK', 'Rack1')(await manifests))
  expect(rack).not.toBe(before)
  expect(rack.replace('"Rack1"', '"rack-legacy"')).toBe(before)
  const large = JSON.stringify(requesting('500Gi')(await manifests))
  expect(large).not.toBe(before)
  expect(large.replace('"500Gi"', '"1Gi"')).toBe(before)
})
