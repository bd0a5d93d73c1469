import { expect, test } from 'vitest'
import { manifest } from '../../discovery/survey/testing/manifests.ts'
import { assess } from '../../discovery/survey/testing/objects.ts'

const PASS = 'echo sentinel auth-pass main $P >> /data/s.conf'

test.for<[string, string, string | undefined]>([
  ['echo "masterauth $P" >> /data/v.conf', PASS, undefined],
  ['{ echo masterauth $P; } > /data/v.conf', PASS, undefined],
  ['ARGS+=("--masterauth" "$P")', 'valkey-cli sentinel set main auth-pass $P', undefined],
  ['sed -i "s/^# masterauth.*/masterauth $P/" /data/v.conf', PASS, undefined],
  ['sed -i /masterauth/d /data/v.conf', PASS, 'masterauth'],
  ['UNUSED="--masterauth $P"; echo masterauth is missing', PASS, 'masterauth'],
  ['ARGS="--masterauth $P"', 'grep -v "sentinel auth-pass main" /a > /b', 'sentinel auth-pass'],
])('scripts with %j and %j lack %s', ([server, sentinel, missing]) => {
  const containers = Object.entries({
    valkey: `${server}; exec valkey-server /data/v.conf --replicaof db-0.db 6379 --requirepass a \${ARGS[@]}`,
    sentinel: `${sentinel}; exec valkey-sentinel /data/s.conf`,
  }).map(([name, script]) => ({ name, image: 'valkey', command: ['bash', '-c', script] }))
  const file = 'sentinel monitor main db-0.db 6379 2'
  const [found] = assess(
    manifest('db', 'valkey', 3, { file, fileName: 's.conf', spec: { containers } }),
  )
  expect(/no "(.*)" was seen/.exec(found?.doubt ?? '')?.[1]).toBe(missing)
})
