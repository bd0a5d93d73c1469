import { expect, test } from 'vitest'
import { dataVolumeBytes } from './data-volume.ts'

test.for([
  ['second', '/backup', 10],
  ['second', '/var/log/mysql', 10],
  ['pg-wal', '/mnt/a', 10],
  ['commitlog', '/mnt/a', 10],
  ['catalog', '/var/lib/catalog', 99],
  ['second', '/mnt/walnut', 99],
] as const)('beside 10 bytes, 99 in %s at %s leave %i for rows', ([name, mountPath, bytes]) => {
  const claim = (named: string, storage: string) => ({
    metadata: { name: named },
    spec: { resources: { requests: { storage } } },
  })
  const template = { spec: { containers: [{ name: 'db', volumeMounts: [{ name, mountPath }] }] } }
  const volumeClaimTemplates = [claim('data', '10'), claim(name, '99')]
  expect(dataVolumeBytes({ template, volumeClaimTemplates })).toBe(bytes)
  expect(dataVolumeBytes({ template, volumeClaimTemplates: [claim(name, '99')] })).toBe(99)
})
