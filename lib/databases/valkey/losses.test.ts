import { expect, test } from 'vitest'
import type { FaultName } from '../../base/model/scenario.ts'
import { losses } from './losses.ts'

test.for<[boolean, FaultName, string[]]>([
  [true, 'zone-outage', ['old-snapshot']],
  [true, 'zone-partition', ['old-snapshot']],
  [true, 'pause-process', ['old-snapshot']],
  [false, 'kill-process', []],
])('with sound Sentinels, only snapshots: %s, %s', ([hasOnlySnapshots, fault, expected]) => {
  const found = losses({
    servers: [{ pod: 'v-0', zone: 'a', losses: [], details: { hasOnlySnapshots } }],
    helpers: { sentinel: ['a', 'b', 'c'].map((zone) => ({ pod: 's', zone })) },
    faults: [fault],
  })
  expect(found.map(({ id }) => id)).toEqual(expected)
})
