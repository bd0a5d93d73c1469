import { expect, test } from 'vitest'
import { Configuration } from '../../discovery/server-config/configuration.ts'
import { podConfigOf } from '../../discovery/server-config/pod-config.ts'
import { manifest } from '../../discovery/survey/testing/manifests.ts'
import { assess } from '../../discovery/survey/testing/objects.ts'
import { quorumsOf } from './in-scripts.ts'

const sh = (script: string) => ({ command: ['sh', '-c', script] })

test.for([
  'cat >f <<E\nsentinel monitor main ${primary%% *} 6379 2\nE',
  'echo "sentinel monitor main $(getent hosts db | cut -d " " -f 1) 6379 2" >>f',
  'host=$(head -n 1 f); n=2; echo sentinel monitor main "$host" 6379 $n >>f',
  String.raw`sed -i "2s/^/sentinel monitor main $1 6379 2 \\n/" f`,
])('the quorum of %j is 2', (script) => {
  const pod = podConfigOf(
    'db',
    { spec: { containers: [{ name: 'db', ...sh(script) }] } },
    () => undefined,
  )
  expect(new Set(quorumsOf(new Configuration([pod])).map(({ value }) => value))).toEqual(
    new Set([2]),
  )
})

const FAILOVER = 'valkey-cli -h db-0 cluster failover'

test.for<[string, object, string]>([
  ['Deployment', sh(`while sleep 5; do ${FAILOVER}; done`), 'low'],
  ['Deployment', { lifecycle: { preStop: { exec: sh(FAILOVER) } } }, 'medium'],
  ['Deployment', sh(`stop() { ${FAILOVER}; }; trap stop TERM; sleep infinity`), 'medium'],
  ['Deployment', sh(`trap '${FAILOVER}' TERM; sleep infinity`), 'medium'],
  ['Deployment', sh(`echo "Run ${FAILOVER}"`), 'medium'],
  ['Job', sh(FAILOVER), 'medium'],
])('with a %s that has %j, no-failback is %s', ([kind, container, severity]) => {
  const [database] = assess(
    manifest('db', 'valkey', 6, { file: 'cluster-enabled yes', fileName: 'v.conf' }),
    manifest('helper', 'tools', 1, { kind, container }),
  )
  expect(database?.risks.find(({ id }) => id === 'no-failback')?.severity).toBe(severity)
})
