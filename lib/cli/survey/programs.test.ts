import { expect, test, vi } from 'vitest'
import { ring } from '../../../test/benches/team-repository.ts'
import { answerOf, CLEAR, UNREAD } from './testing/answers.ts'

vi.setConfig({ testTimeout: 120_000 })

test.for([
  ['deploy.py', 'run(["kubectl", "scale", "sts", "ring", "--replicas=2"])', UNREAD],
  ['deploy.py', 'run([\n  "kubectl",\n  "scale",\n  "sts/ring",\n])', UNREAD],
  ['deploy.py', 'apps.patch_namespaced_stateful_set_scale("ring", "shop", two)', UNREAD],
  ['deploy.go', 'c.AppsV1().StatefulSets("shop").UpdateScale(ctx, "ring", two)', UNREAD],
  ['deploy.mjs', 'await $`kubectl scale sts ring --replicas=2`', UNREAD],
  ['deploy.mjs', "await apps.patchNamespacedStatefulSetScale(\n{ name: 'ring', body },\n)", UNREAD],
  ['deploy.py', 'system("cd k8s && kubectl scale sts ring --replicas=2")', UNREAD],
  ['deploy.py', 'helm("install", "web", "./web")\nkubectl("scale", "sts/ring")', UNREAD],
  ['bin/deploy', '#!/usr/bin/env python3\nkubectl(\n  "scale",\n  name="ring")', UNREAD],
  ['deploy.go', 'var set appsv1.StatefulSet\nc.Get(ctx, Key{Name: "ring"}, &set)', UNREAD],
  ['Rakefile', 'sh "kubectl scale sts ring --replicas=2"', UNREAD],
  ['build.gradle', "commandLine 'kubectl', 'scale', 'sts/ring'", UNREAD],
  ['deploy.rb', "system('kubectl scale sts ring --replicas=2')", UNREAD],
  ['deploy.py', 'run(["kubectl", "scale", "deploy", "web", "--replicas=2"])', CLEAR],
  ['shop.py', 'session = Cluster(["ring"]).connect()', CLEAR],
  ['test_failover.py', 'run(["kubectl", "scale", "sts", "ring", "--replicas=2"])', CLEAR],
])('a sound ring beside the program %s with %j', async ([path = '', text, answer]) => {
  expect(await answerOf({ 'k8s/db.yaml': ring(), [path]: text })).toBe(answer)
})
