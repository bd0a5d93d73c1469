import { expect, test } from 'vitest'
import { answersFor, job, manifest } from '../../discovery/survey/testing/manifests.ts'
import type { TestObject } from '../../discovery/survey/testing/objects.ts'

const CLEAR = 'no-risk-found'
const UNKNOWN = 'cant-tell'
const ARBITER = 'arbiterOnly: true'
const PASSIVE = 'priority: 0'
const AGAIN = '; try { rs.initiate(cfg) } catch { rs.reconfig(cfg) }'
const FIRST = 'rs.initiate({ members: [{ host: "db-0.db" }] })'

function servers(image = 'mongo:8.0', count = 3): TestObject[] {
  return manifest('db', image, count, { container: { args: ['--replSet=rs'] } })
}

/** The `#` in the host stands for the number of the member. */
function list(options: readonly string[], host = '"db-#.db"'): string {
  const members = options.map((more, id) => `{ host: ${host.replace('#', `${id}`)}, ${more} }`)
  return `cfg = { _id: "rs", members: [${members.join()}] }; rs.initiate(cfg)`
}

function changed(change: string, options: readonly string[] = ['', '', '']): string {
  return `${list(options)}; cfg = rs.conf(); ${change}; rs.reconfig(cfg)`
}

function mapped(options: string): string {
  return `rs.initiate({ members: hosts.map((host, i) => ({ _id: i, host, ${options} })) })`
}

test.for<[name: string, script: string, answer: string]>([
  ['a variable in the domain', list(['', '', ARBITER], '"db-#.${DOMAIN}"'), 'async-commits'],
  ['a template literal', list(['', '', ARBITER], '`db-#.${domain}`'), 'async-commits'],
  ['a variable in the name', list(['', '', ARBITER], '"${STS}-#.db"'), UNKNOWN],
  ['the same with equal members', list(['', 'votes: 1', 'priority: 2'], '"${STS}-#.db"'), CLEAR],
  ['names of no pods', list(['', '', ARBITER], '"node#.example.com"'), UNKNOWN],
  ['a variable as a value', list(['', 'priority: $P', 'priority: ${P}']), UNKNOWN],
  ['shared options', `more = { ${PASSIVE} }; ${list(['', '...more', '...more'])}`, UNKNOWN],
  ['a computed priority', mapped('priority: i === 0 ? 1 : 0'), UNKNOWN],
  ['a computed priority above 0', mapped('priority: i === 0 ? 2 : 1'), CLEAR],
  ['a priority in shorthand', mapped('priority'), UNKNOWN],
  ['an arbiter that is applied again', list(['', '', ARBITER]) + AGAIN, 'async-commits'],
  ['priorities that are applied again', list(['', PASSIVE, PASSIVE]) + AGAIN, 'no-failover'],
  ['equal members that are applied again', list(['', '', '']) + AGAIN, CLEAR],
  ['two lists that differ', `${list(['', PASSIVE, PASSIVE])}; ${list(['', '', ''])}`, UNKNOWN],
  ['a priority that is taken later', changed('cfg.members[1].priority = 0'), UNKNOWN],
  ['a vote that is taken later', changed('cfg.members[1]["votes"] = 0'), UNKNOWN],
  ['a delay that is set later', changed('cfg.members[1].secondaryDelaySecs = 60'), UNKNOWN],
  ['a priority that is raised later', changed('cfg.members[0].priority = 2'), CLEAR],
  [
    'a priority that one member gets back',
    changed('cfg.members[i].priority = 1', ['', PASSIVE, PASSIVE]),
    UNKNOWN,
  ],
  [
    'a priority that all get back',
    changed('for (const m of cfg.members) m.priority = 1', ['', PASSIVE, PASSIVE]),
    CLEAR,
  ],
  ['a member that is removed', `${list(['', '', ''])}; rs.remove("db-2.db")`, UNKNOWN],
  ['two of three pods', `${FIRST}; rs.add("db-1.db:27017")`, UNKNOWN],
  ['two of three pods, in objects', `${FIRST}; rs.add({ host: "db-1.db" })`, UNKNOWN],
  ['two of three pods, applied again', list(['', '']) + AGAIN, UNKNOWN],
  ['three pods', `${FIRST}; rs.add("db-1.db"); rs.add("db-2.db")`, CLEAR],
  ['a founder and one pod', 'rs.initiate(); rs.add("db-1.db")', UNKNOWN],
  ['a founder and two pods', 'rs.initiate(); rs.add("db-1.db"); rs.add("db-2.db")', CLEAR],
  ['pods in a loop', `${FIRST}; for (const i of [1, 2]) rs.add("db-" + i + ".db")`, CLEAR],
  ['an arbiter in a variable', `${FIRST}; rs.add("db-1.db"); rs.addArb("$THIRD")`, UNKNOWN],
  ['an arbiter by an argument', `${FIRST}; rs.add("db-1.db"); rs.add("db-2.db", true)`, UNKNOWN],
  ['members without votes', `${FIRST}; rs.add({ host: "$NEW", priority: 0, votes: 0 })`, UNKNOWN],
  [
    'members that get their votes when they have caught up',
    `${FIRST}; rs.add({ host: "$NEW", priority: 0, votes: 0 })
    cfg.members[i].votes = 1; cfg.members[i].priority = 1; rs.reconfig(cfg)`,
    CLEAR,
  ],
  ['a delay', list(['', '', `${PASSIVE}, secondaryDelaySecs: 3600`]), 'commits-need-zone'],
  ['a delay by its old name', list(['', '', `${PASSIVE}, slaveDelay: 3600`]), 'commits-need-zone'],
  ['a delay of 0', list(['', '', `${PASSIVE}, secondaryDelaySecs: 0`]), CLEAR],
  ['an option in a message', `echo "No member has votes=0"; ${list(['', '', ''])}`, CLEAR],
  ['a script of another program', 'queue = { priority: 0 }', CLEAR],
])('the members in a script: %s', ([, script, answer]) => {
  expect(answersFor([servers(), job(script)])).toEqual([answer])
})

test('a delayed member without a vote holds up no write', () => {
  const script = list(['', '', '', `${PASSIVE}, votes: 0, secondaryDelaySecs: 3600`])
  expect(answersFor([servers('mongo:8.0', 4), job(script)])).toEqual([
    expect.not.stringContaining('commits-need-zone'),
  ])
})

test("a chart's functions for other workloads limit no member", () => {
  const script = `mongosh --eval 'rs.initiate(); rs.add(next)'
    add_arbiter() { result=$(mongosh --eval "rs.addArb('$arbiter')"); }
    hide() { mongosh --eval "cfg.members[i].priority=0; rs.reconfig(cfg)"; }
    case $MONGOTYPE in ARBITER) add_arbiter ;; HIDDEN) hide ;; esac`
  const answersAfter = (more: string) =>
    answersFor([
      servers('mongo:8.0', 3),
      manifest('init', 'tools', 1, {
        kind: 'Job',
        container: { command: ['sh', '-c', script + more] },
      }),
    ])
  expect(answersAfter('')).toEqual([CLEAR])
  expect(answersAfter('; hide')).toEqual(['cant-tell'])
})

test("a chart's variable marks the hidden members", () => {
  const set = { labels: { set: 'x' }, spread: { set: 'x' }, container: { args: ['--replSet=rs'] } }
  const hidden = manifest('db-hidden', 'mongo', 2, { ...set, env: { MONGOTYPE: 'HIDDEN' } })
  expect(answersFor([manifest('db', 'mongo', 1, set), hidden])).toEqual(['no-failover'])
})

test.for([
  ['mongo:4-focal', 'async-commits'],
  ['mongo:4@sha256:5a', 'async-commits'],
  ['mongo:5-focal', CLEAR],
  ['mongo@sha256:4a', CLEAR],
] as const)('the default write concern of %s', ([image, answer]) => {
  expect(answersFor([servers(image)])).toEqual([answer])
})
