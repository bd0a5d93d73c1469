import { join } from 'node:path'
import { expect, test } from 'vitest'
import { PACKAGE_ROOT } from '../../base/std/installation.ts'
import { ownPodsSetting } from '../../runner/config/own-pods.ts'
import { loadManifests } from './manifests.ts'
import { ownPod } from './own-pod.ts'
import { labelSamples } from './transform/label-samples.ts'

test("the settings replace none of a pod's labels, and a request raises its limit", () => {
  const ownPods = {
    labels: { team: 'db', app: 'theirs' },
    resources: { requests: { memory: '1Gi' }, limits: { cpu: '1' } },
  }
  const pod = ownPod({ labels: { app: 'ours' } }, { containers: [{ name: 'c' }] }, { ownPods })
  expect(pod.metadata.labels).toEqual({ team: 'db', app: 'ours' })
  expect(pod.spec?.containers[0]?.resources).toEqual({
    requests: { cpu: '1m', memory: '1Gi' },
    limits: { cpu: '1', memory: '1Gi' },
  })
})

test.for([
  ['manifests/cassandra', true],
  ['lib/databases/cassandra/testing/tutorial', false],
] as const)('the pods of %s get the labels: %s', async ([path, isLabelled]) => {
  const objects = labelSamples(await loadManifests(join(PACKAGE_ROOT, path)), {
    labels: { team: 'db' },
  })
  expect(JSON.stringify(objects).includes('"team":"db"')).toBe(isLabelled)
})

test.for([
  [{ resources: { limits: { memory: '64Mi' } } }, 'at least 256Mi'],
  [{ resources: { limits: { memory: 'much' } } }, 'must be a quantity'],
  [{ labels: { 'zonefall.io/role': 'database' } }, 'no key that begins with zonefall.io/'],
] as const)('the setting %j is refused', ([setting, why]) => {
  expect(ownPodsSetting.safeParse(setting).error?.message).toContain(why)
})
