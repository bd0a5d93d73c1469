import { expect, test } from 'vitest'
import type { DatabaseView } from '../../base/model/database-definition.ts'
import { joinRisks } from '../../discovery/rules/findings.ts'
import { valkeyFacts } from './facts.ts'
import { type Details, type Options, problems, review } from './review.ts'

/** Each letter is the zone of a pod. The first server is the primary. */
function viewOf(
  serverZones: string,
  sentinelZones: string,
  wait: number,
): DatabaseView<Options, Details> {
  const base = { ip: '', problems: [] }
  const servers = serverZones.split('').map((zone, at) => ({
    ...base,
    zone,
    pod: `db-${at}`,
    isPrimary: at === 0,
    details: { runId: `${at}`, replicationId: 'r' },
  }))
  const known = { masterName: 'main', sentinels: 3, needed: 2, replicas: ['1', '2'] }
  const sentinel = sentinelZones.split('').map((zone, at) => ({
    ...base,
    zone,
    pod: `s-${at}`,
    details: { runId: '0', sentinel: known },
  }))
  return { setup: 'cache', options: { wait }, servers, helpers: { sentinel } }
}

test.for([
  ['abc', 'abc', 0, ['async-commits a']],
  ['abc', 'abc', 1, []],
  ['aabc', 'abc', 1, ['async-commits a']],
  ['abbc', 'abc', 1, ['async-commits b']],
  ['aabbc', 'abc', 2, []],
  ['ab', 'abc', 1, ['commits-need-zone a', 'commits-need-zone b']],
  ['abc', 'aab', 1, ['majority-in-one-zone a']],
  ['abc', '', 1, ['no-failover a']],
] as const)(
  'servers in %j, Sentinels in %j, WAIT %i: %j',
  ([servers, sentinels, wait, expected]) => {
    const { risks = [] } = review(viewOf(servers, sentinels, wait))
    expect(risks.flatMap(({ id, zones = [] }) => zones.map((zone) => `${id} ${zone}`))).toEqual(
      expected,
    )
  },
)

test.for([
  ['abc', 'abc', []],
  ['abc', 'bbc', ['b']],
  ['abc', 'ccc', ['c']],
  // The trial shows this one.
  ['abc', 'aab', []],
  ['ab', 'acc', []],
  ['abc', '', []],
] as const)(
  'servers in %j, Sentinels in %j: a pass depends on the primary not being in %j',
  ([servers, sentinels, zones]) => {
    const { risks = [] } = review(viewOf(servers, sentinels, 1))
    expect(risks.flatMap(({ needs }) => needs?.primaryIn ?? [])).toEqual(zones)
  },
)

test.for([
  ['abc', 1, 'wait-is-no-guarantee low'],
  ['abc', 0, 'async-commits high'],
  ['aabc', 1, 'async-commits high'],
] as const)('servers in %j with WAIT %i replace the advice to send WAIT', ([zones, wait, risk]) => {
  const { risks = [], answered = [] } = review(viewOf(zones, 'abc', wait))
  const ofObjects = { id: 'async-commits', severity: 'medium', reason: '', fix: '' } as const
  const joined = joinRisks({ risks, answered }, [ofObjects])
  expect(joined.map(({ id, severity }) => `${id} ${severity}`)).toEqual([risk])
})

test('a trial waits until each Sentinel knows all replicas and all Sentinels', () => {
  expect(problems(viewOf('abc', 'abc', 0))).toEqual([])
  expect(problems(viewOf('abca', 'abc', 0))[0]).toContain('db-3')
  expect(problems(viewOf('abc', 'abca', 0))[0]).toContain('3 of 4')
})

const secret = { secret: 'cache', key: 'auth' }

test.for([
  [{ REDIS_PASSWORD: secret }, [], secret],
  [{ PASS: secret }, ['--requirepass', '$(PASS)'], secret],
  [{ PASS: secret }, ['exec redis-server --requirepass "${PASS}"'], secret],
  [{}, ['port 6379\nrequirepass "two words"\n'], { text: 'two words' }],
  [{}, ['# requirepass foobared'], undefined],
  [{}, ['redis-server --requirepass "$UNSET"'], undefined],
] as const)('the password of %j with %j', ([all, texts, password]) => {
  expect(valkeyFacts.login({ all, hasOthers: false }, texts)?.password).toEqual(password)
})

const acl = ['--aclfile', '/users/users.acl']
const users = (...keys: string[]) => [{ secret: 'users', keys }]
test.for([
  [acl, users('users.acl', 'default-password'), { secret: 'users', key: 'default-password' }],
  [['echo "aclfile /a" >>conf'], users('default'), { secret: 'users', key: 'default' }],
  [[...acl, 'user default on >abc ~* +@all'], [], { text: 'abc' }],
  [[...acl, 'echo "user default on #$HASH ~* +@all"'], [{ secret: 'absent' }], 'unknown'],
  [[...acl, 'user default off nopass'], [], 'unknown'],
  [acl, users('users.acl'), 'unknown'],
  [[...acl, 'user default on nopass ~* +@all'], users('default'), undefined],
  [acl, users('tls.crt', 'tls.key'), undefined],
  [['# aclfile /a'], users('default'), undefined],
] as const)('the password of the ACL file in %j with %j', ([texts, mountedSecrets, password]) => {
  const variables = { all: {}, hasOthers: false, mountedSecrets }
  expect(valkeyFacts.login(variables, texts)?.password).toEqual(password)
})

test.for([{ wait: -1 }, { wait: '1' }, { w: 1 }])('refuses the options %j', (given) => {
  expect(() => valkeyFacts.options(given)).toThrow(`"${Object.keys(given).join()}"`)
})

test.for([
  ['bc', 'bc', 1, []],
  ['bc', 'b', 1, ['majority-in-one-zone']],
  ['bc', '', 0, ['no-failover']],
  ['b', 'bc', 1, ['commits-need-zone']],
] as const)(
  'without the primary in a, servers in %j and Sentinels in %j with WAIT %i give %j',
  ([servers, sentinels, wait, ids]) => {
    const view = viewOf(`a${servers}`, sentinels, wait)
    const causes = valkeyFacts.diagnose({ ...view, servers: view.servers.slice(1) }, 'a')
    expect(causes.map(({ id }) => id)).toEqual(ids)
  },
)

test.for([true, false])(
  'the fix advises min-replicas-to-write unless it is in force (%s)',
  (limitsLoss) => {
    const view = viewOf('abc', 'abc', 0)
    Object.assign(view.servers[0]?.details ?? {}, { limitsLoss })
    expect(review(view).risks?.[0]?.fix.includes('set min-replicas-to-write')).toBe(!limitsLoss)
  },
)
