import { describe, expect, test } from 'vitest'
import { parseEndpoints, parseLargestLoad, parseStatus } from './nodetool.ts'
import { foreignRacks, hostIdAt, knowJust, notSeenDown, ringProblems } from './ring.ts'

const STATUS_311 = `Datacenter: DC1-K8Demo
======================
Status=Up/Down
|/ State=Normal/Leaving/Joining/Moving
--  Address   Load       Tokens       Owns (effective)  Host ID                               Rack
UN  10.1.3.2  103.81 KiB  32           100.0%            a3b4c5d6-0000-4000-8000-000000000001  Rack1-K8Demo
DN  10.1.1.2  ?          32           100.0%            a3b4c5d6-0000-4000-8000-000000000002  Rack1-K8Demo
UJ  10.1.2.2  84.3 KiB   32           ?                 a3b4c5d6-0000-4000-8000-000000000003  Rack1-K8Demo

`

describe('parseStatus', () => {
  test('reads members that are up, down and joining', () => {
    expect(parseStatus(STATUS_311)).toEqual([
      {
        address: '10.1.3.2',
        up: true,
        state: 'normal',
        hostId: 'a3b4c5d6-0000-4000-8000-000000000001',
        rack: 'Rack1-K8Demo',
      },
      {
        address: '10.1.1.2',
        up: false,
        state: 'normal',
        hostId: 'a3b4c5d6-0000-4000-8000-000000000002',
        rack: 'Rack1-K8Demo',
      },
      {
        address: '10.1.2.2',
        up: true,
        state: 'joining',
        hostId: 'a3b4c5d6-0000-4000-8000-000000000003',
        rack: 'Rack1-K8Demo',
      },
    ])
  })

  test('finds nobody in an error', () => {
    expect(parseStatus("nodetool: Failed to connect to '127.0.0.1:7199'")).toEqual([])
  })
})

describe('the ring', () => {
  const views = [{ asked: 'cassandra-1', members: parseStatus(STATUS_311) }]

  test('is well only if every pod is up and normal, and nobody else is in it', () => {
    expect(ringProblems(views, new Map([['cassandra-2', '10.1.3.2']]))).toEqual([
      'cassandra-1 knows 10.1.1.2, down and normal, which no pod has.',
      'cassandra-1 knows 10.1.2.2, up and joining, which no pod has.',
    ])
    const [member] = views[0]?.members ?? []
    const whole = [{ asked: 'cassandra-2', members: member ? [member] : [] }]
    expect(ringProblems(whole, new Map([['cassandra-2', '10.1.3.2']]))).toEqual([])
    expect(ringProblems(whole, new Map([['cassandra-0', '10.9.9.9']]))).toContain(
      "cassandra-2 doesn't know cassandra-0 (10.9.9.9).",
    )
  })

  test('names the likely cause if a node is missing from its own view', () => {
    const first = [{ asked: 'cassandra-1', members: parseStatus(STATUS_311).slice(0, 1) }]
    const joinedTogether = new Map([
      ['cassandra-1', '10.1.9.9'],
      ['cassandra-2', '10.1.3.2'],
    ])
    expect(ringProblems(first, joinedTogether)).toEqual([
      "cassandra-1 doesn't know cassandra-1 (10.1.9.9).",
      'A node that is missing from its own ring has no tokens. From Cassandra 4 on, nodes that join at the same time can take the same ones. If these did, deploy again and start the pods one at a time.',
    ])
    // It may be there under an address that no pod has.
    expect(ringProblems(first, new Map([['cassandra-1', '10.1.9.9']])).join()).not.toMatch(/tokens/)
    expect(
      ringProblems([{ asked: 'cassandra-1', members: [] }], joinedTogether).join(),
    ).not.toMatch(/tokens/)
  })

  test('is known as it should be only if every node knows just these addresses', () => {
    const all = ['10.1.1.2', '10.1.2.2', '10.1.3.2']
    expect(knowJust(views, all)).toBe(true)
    expect(knowJust(views, all.slice(1))).toBe(false)
    expect(knowJust(views, [...all, '10.1.4.2'])).toBe(false)
    expect(knowJust([...views, { asked: 'cassandra-9', members: [] }], all)).toBe(false)
  })

  test('says who isn’t seen down', () => {
    expect(notSeenDown(views, 'a3b4c5d6-0000-4000-8000-000000000002')).toEqual([])
    expect(notSeenDown(views, 'a3b4c5d6-0000-4000-8000-000000000001')).toEqual([
      'cassandra-1 sees 10.1.3.2 up and normal.',
    ])
    expect(notSeenDown(views, 'none')).toEqual(["cassandra-1 doesn't know the host none at all."])
  })

  test('says whose rack is not its zone, and who is not known, once for all who say so', () => {
    const pods = new Map([
      ['10.1.3.2', { pod: 'cassandra-2', zone: 'Rack1-K8Demo' }],
      ['10.1.1.2', { pod: 'cassandra-0', zone: 'us-east-1a' }],
      ['10.1.9.9', { pod: 'cassandra-3', zone: 'us-east-1a' }],
    ])
    expect(foreignRacks([...views, ...views], pods)).toEqual([
      'cassandra-0 is in rack Rack1-K8Demo, not in its zone us-east-1a.',
      "cassandra-1 doesn't know cassandra-3 (10.1.9.9).",
    ])
    expect(foreignRacks(views, new Map([...pods].slice(0, 1)))).toEqual([])
  })

  test('gives the host id of an address only when all agree', () => {
    expect(hostIdAt(views, '10.1.1.2')).toBe('a3b4c5d6-0000-4000-8000-000000000002')
    const split = [
      ...views,
      {
        asked: 'cassandra-2',
        members: (views[0]?.members ?? []).map((item) => ({ ...item, hostId: 'other' })),
      },
    ]
    expect(hostIdAt(split, '10.1.1.2')).toBeUndefined()
  })
})

test('parseEndpoints reads addresses, with a slash or a port or neither', () => {
  expect(parseEndpoints('10.1.3.2\n10.1.1.2\n10.1.2.2\n')).toEqual([
    '10.1.1.2',
    '10.1.2.2',
    '10.1.3.2',
  ])
  expect(parseEndpoints('/10.1.3.2:7000\n')).toEqual(['10.1.3.2'])
  expect(parseEndpoints('fd00:10:244:1:0:0:0:5\n')).toEqual(['fd00:10:244:1::5'])
})

test('parseStatus writes IPv6 addresses as Kubernetes does', () => {
  const id = '6f2c1d00-0000-4000-8000-000000000001'
  const line = `UN  fd00:10:244:1:0:0:0:5  103.81 KiB  16  100.0%  ${id}  rack1`
  expect(parseStatus(line)).toMatchObject([{ address: 'fd00:10:244:1::5', hostId: id }])
})

test('parseLargestLoad compares the loads across their units', () => {
  const lines = ['UN  10.0.0.1  900.5 MiB  16', 'DN  10.0.0.2  1,5 GiB  16', 'UN  10.0.0.3  ?  16']
  expect([parseLargestLoad(lines.join('\n')), parseLargestLoad('')]).toEqual([
    1.5 * 2 ** 30,
    undefined,
  ])
})
