import { expect, test } from 'vitest'
import { answersFor, manifest, object } from '../../discovery/survey/testing/manifests.ts'
import { assess } from '../../discovery/survey/testing/objects.ts'

const GOOD = {
  flags: '--appendonly yes',
  sentinel: 'cp -n /config/s.conf /data/; exec valkey-sentinel /data/s.conf',
  lines: '',
  publishNotReadyAddresses: true,
  volumeMounts: [{ name: 'data', mountPath: '/data' }],
}
const IN_TMP = 'cp /config/s.conf /tmp/; exec valkey-sentinel /tmp/s.conf'
const NAMES = 'sentinel resolve-hostnames yes'

function risksWith(changes: Partial<typeof GOOD>) {
  const { flags, sentinel, lines, publishNotReadyAddresses, volumeMounts } = { ...GOOD, ...changes }
  const containers = Object.entries({ valkey: `exec valkey-server ${flags}`, sentinel }).map(
    ([name, script]) => ({ name, image: 'valkey', command: ['sh', '-c', script], volumeMounts }),
  )
  const file = `sentinel monitor main db-0.db 6379 2\n${lines}`
  const spec = { clusterIP: 'None', selector: { app: 'db' }, publishNotReadyAddresses }
  return answersFor([
    manifest('db', 'valkey', 3, { file, fileName: 's.conf', spec: { containers } }),
    object('Service', 'db', { spec }),
  ])
}

test.for<[Partial<typeof GOOD>, string]>([
  [{}, ''],
  [{ flags: "--save '' --appendonly no" }, 'primary-returns-empty'],
  [{ flags: '', lines: 'save ""' }, 'primary-returns-empty'],
  [{ flags: '' }, ''],
  [{ flags: "--save '' --appendonly yes" }, ''],
  [{ flags: "--save ''", lines: 'sentinel master-reboot-down-after-period main 5000' }, ''],
  [{ sentinel: IN_TMP }, 'sentinels-forget-ids'],
  [{ sentinel: GOOD.sentinel.replace(' -n', '') }, 'sentinels-forget-ids'],
  [
    { sentinel: `echo sentinel announce-ip $POD_IP >>/config/s.conf; ${IN_TMP}` },
    'sentinels-forget-ids',
  ],
  [{ sentinel: `echo sentinel announce-ip $HOSTNAME.db >>/config/s.conf; ${IN_TMP}` }, ''],
  [{ sentinel: `echo sentinel myid $(hostname | sha1sum) >>/config/s.conf; ${IN_TMP}` }, ''],
  [
    { sentinel: `echo Set sentinel myid x, or run sentinel reset; ${IN_TMP}` },
    'sentinels-forget-ids',
  ],
  [{ lines: NAMES, publishNotReadyAddresses: false }, 'primary-name-disappears'],
  [{ lines: NAMES }, ''],
  [{ publishNotReadyAddresses: false }, ''],
])('%j gives "%s"', ([changes, id]) => {
  expect(risksWith(changes)).toEqual([`async-commits ${id}`.trim()])
})

test.for<[Partial<typeof GOOD>, string]>([
  [{ lines: 'rename-command CONFIG ""\nrename-command FLUSHALL ""' }, 'no-failover'],
  [{ lines: 'rename-command slaveof secret' }, 'no-failover'],
  [{ flags: "--rename-command CLIENT ''" }, 'no-failover'],
  [
    { sentinel: `echo 'rename-command CONFIG ""' >> /data/v.conf; ${GOOD.sentinel}` },
    'no-failover',
  ],
  [{ lines: 'rename-command CONFIG x\nsentinel rename-command main CONFIG x' }, ''],
  [{ lines: 'rename-command CONFIG x\nsentinel rename-command main INFO y' }, 'no-failover'],
  [{ lines: 'rename-command FLUSHALL ""\nrename-command REPLICAOF ""' }, ''],
  [{ lines: '# rename-command CONFIG ""' }, ''],
  [{ lines: 'user default on nopass ~* &* +@all -@dangerous' }, 'no-failover'],
  [{ flags: `--user default on nopass "~*" +@all -config --port 6379` }, 'no-failover'],
  [{ lines: 'user default on nopass +@all -@admin +client +config|rewrite +slaveof' }, ''],
  [{ lines: 'user default on nopass +@all -flushall\nuser app on nopass +@read' }, ''],
  [{ lines: 'user default on nopass +get\nsentinel auth-user main watcher' }, ''],
  [{ lines: 'user watcher on nopass +info\nsentinel auth-user main watcher' }, 'no-failover'],
  [{ lines: 'user default on nopass -@all +ping +sentinel|masters' }, ''],
])('Sentinel needs some commands: %j gives "%s"', ([changes, id]) => {
  expect(risksWith(changes)[0]?.replace('async-commits', '').trim()).toBe(id)
})

test('a primary without a volume returns empty', () => {
  expect(risksWith({ volumeMounts: [], lines: 'sentinel myid x' })).toEqual([
    'no-volume async-commits primary-returns-empty',
  ])
})

const apart = (server: string, sentinel: string, env = {}) =>
  assess(
    manifest('db', 'redis', 3, { file: server, env }),
    manifest('db-sentinel', 'redis', 3, {
      file: `sentinel monitor main db-0.db 6379 2\n${sentinel}`,
    }),
  )[0]!

test("Bitnami's variable switches commands off", () => {
  const reasonWith = (REDIS_DISABLE_COMMANDS: string) =>
    apart('', '', { REDIS_DISABLE_COMMANDS }).risks.find(({ id }) => id === 'no-failover')?.reason
  expect(reasonWith('FLUSHDB,CONFIG')).toContain('CONFIG')
  expect(reasonWith('FLUSHDB,FLUSHALL')).toBeUndefined()
})

test.for<[string, string, string | undefined]>([
  ['requirepass a\nmasterauth a', '', 'sentinel auth-pass'],
  ['requirepass a', 'sentinel auth-pass main a', 'masterauth'],
  ['requirepass a\nprimaryauth a', 'sentinel auth-pass main a', undefined],
  ['requirepass ""', '', undefined],
  ['', 'requirepass a', undefined],
])('servers with %j and Sentinels with %j lack %s', ([server, sentinel, missing]) => {
  const { doubt } = apart(server, sentinel)
  expect(doubt ? (/"(.*)"/.exec(doubt)?.[1] ?? doubt) : undefined).toBe(missing)
})
