import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { inNamespace, ring, workload } from '../../../test/benches/team-repository.ts'
import { answerOf, AT_RISK, CLEAR, configMap, type Files, UNREAD } from './testing/answers.ts'

vi.setConfig({ testTimeout: 120_000 })

const cql = (verb: string, copies: string, name = 'shop') =>
  `${verb} KEYSPACE ${name} WITH replication = {'class': 'NetworkTopologyStrategy', ${copies}};`
const WEAK = cql('CREATE', "'datacenter1': 1")
const MEND = cql('ALTER', "'datacenter1': 3")
const OTHER = cql('CREATE', "'datacenter1': 3", 'audit')
const send = (statement: string) => `cqlsh ring -e "${statement}"`
const job = (name: string, script: string, kind = 'Job') =>
  workload(kind, name, { image: 'cassandra:5.0', command: ['bash', '-c', script] })

const SCRIPTS: [string, string, string][] = [
  ['a later ALTER', `${send(WEAK)}\n${send(MEND)}`, CLEAR],
  ['both in one call', send(WEAK + MEND), CLEAR],
  [
    'a wait and set -e',
    `set -e\nuntil cqlsh ring -e 'SHOW HOST'; do sleep 1; done\n${send(WEAK)} && ${send(MEND)}`,
    CLEAR,
  ],
  ['a here-document', `cqlsh ring <<EOF\n${WEAK}\n${MEND}\nEOF`, CLEAR],
  [
    'one variable for one keyspace',
    `KS=shop\n${send(WEAK + MEND).replaceAll('shop', '$KS')}`,
    CLEAR,
  ],
  ['an ALTER in a message', `${send(WEAK)}\necho "Later, run: ${MEND}"`, AT_RISK],
  ['an ALTER before the CREATE', `${send(MEND)}\n${send(WEAK)}`, AT_RISK],
  ['an ALTER on request', `${send(WEAK)}\nif [ "$GROW" = yes ]; then ${send(MEND)}; fi`, UNREAD],
  [
    'an ALTER for another host',
    `${send(WEAK)}\n${send(MEND).replace('ring', 'ring.staging')}`,
    UNREAD,
  ],
  ['an ALTER after a failure', `${send(WEAK)} || ${send(MEND)}`, UNREAD],
  [
    'an ALTER after an early exit',
    `${send(WEAK)}\n[ -z "$GROW" ] && exit 0\n${send(MEND)}`,
    UNREAD,
  ],
  [
    'an ALTER that keeps the numbers',
    send(WEAK + cql('ALTER', "'replication_factor': 3")),
    AT_RISK,
  ],
  [
    'one variable for two keyspaces',
    `for ks in shop audit; do ${send(WEAK)}; done\nfor ks in system_auth a; do ${send(MEND)}; done`.replaceAll(
      'KEYSPACE shop',
      'KEYSPACE $ks',
    ),
    AT_RISK,
  ],
  ['a datacenter without replicas', send(cql('CREATE', "'datacenter1': 4, 'old': 0")), AT_RISK],
]

test.for(SCRIPTS)(
  'a script with %s gets one answer as a file and as a Job',
  async ([, script, answer]) => {
    expect([
      await answerOf({ 'k8s/db.yaml': ring(), 'init.sh': script }),
      await answerOf({ 'k8s/db.yaml': [...ring(), job('schema', script)] }),
    ]).toEqual([answer, answer])
  },
)

const mounting = (command: string, data: object) => [
  configMap('schema', data),
  workload(
    'Job',
    'schema',
    {
      image: 'cassandra:5.0',
      command: ['bash', '-c', command],
      volumeMounts: [{ name: 's', mountPath: '/s' }],
    },
    { volumes: [{ name: 's', configMap: { name: 'schema' } }] },
  ),
]
const direct = (statement: string) =>
  workload('Job', 'schema', { image: 'cassandra:5.0', command: ['cqlsh', 'ring', '-e', statement] })
const creating = job('create', send(WEAK))
const SIMPLE =
  "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};"
const BY_FACTOR = cql('ALTER', "'replication_factor': 3")

test.for<[string, Files, string]>([
  ['a later migration', { '1.cql': WEAK, '2.cql': MEND }, CLEAR],
  ['a factor after SimpleStrategy', { '1.cql': SIMPLE, '2.cql': BY_FACTOR }, CLEAR],
  [
    'a factor after a factor',
    { '1.cql': cql('CREATE', "'replication_factor': 1"), '2.cql': BY_FACTOR },
    AT_RISK,
  ],
  ['a missing semicolon', { 'a.cql': `${WEAK} USE shop ${MEND}` }, UNREAD],
  [
    'a default that a file overrides',
    { 'a.sh': send(WEAK.replace('1}', '${RF:-3}}')), 'prod.env': 'RF=1' },
    UNREAD,
  ],
  ['a note', { '01.cql': WEAK, '02_todo.txt': MEND }, UNREAD],
  ['a Make target', { Makefile: `a:\n\t${send(WEAK)}\nb:\n\t${send(MEND)}` }, UNREAD],
  ['a branch of a template', { 'a.cql': `${WEAK}{{ if .big }}${MEND}{{ end }}` }, UNREAD],
  ['a clean-up', { '01.cql': WEAK + OTHER, '99_cleanup.cql': 'DROP KEYSPACE shop;' }, AT_RISK],
  ['a lone DROP', { '01.cql': WEAK + OTHER, '99_last.cql': 'DROP KEYSPACE shop;' }, UNREAD],
  ['a DROP in the same file', { 'a.cql': `${WEAK}${OTHER}DROP KEYSPACE shop;` }, CLEAR],
  ['a file above the limit', { 'a.cql': OTHER + ' '.repeat(2 ** 23) + WEAK }, UNREAD],
  ['a second Job', { 'k8s/a.yaml': [creating, job('mend', send(MEND))] }, UNREAD],
  ['a Job without a shell', { 'k8s/a.yaml': direct(WEAK + MEND) }, CLEAR],
  ['a CronJob', { 'k8s/a.yaml': job('mend', send(WEAK + MEND), 'CronJob') }, UNREAD],
  [
    'a suspended Job',
    {
      'k8s/a.yaml': [
        JSON.parse(
          JSON.stringify(job('mend', send(WEAK + MEND))).replace(
            '"template"',
            '"suspend":true,"template"',
          ),
        ),
      ],
    },
    UNREAD,
  ],
  [
    'a mounted file',
    { 'k8s/a.yaml': mounting('cqlsh ring -f /s/a.cql', { 'a.cql': WEAK + MEND }) },
    CLEAR,
  ],
  [
    'a loop over mounted files',
    {
      'k8s/a.yaml': mounting('for f in /s/*.cql; do cqlsh ring -f "$f"; done', {
        '1.cql': WEAK,
        '2.cql': MEND,
      }),
    },
    CLEAR,
  ],
  [
    'a file that is only mounted',
    { 'k8s/a.yaml': mounting('cqlsh ring -f /s/a.cql', { 'a.cql': WEAK, 'b.cql': MEND }) },
    UNREAD,
  ],
  [
    "a namesake of the schema's ConfigMap",
    {
      'k8s/schema.yaml': inNamespace('default', configMap('schema', { 'a.cql': WEAK })),
      'billing/api.yaml': mounting('true', { 'a.sql': '' }).map((one) =>
        inNamespace('billing', one),
      ),
    },
    AT_RISK,
  ],
])('a weak keyspace and %s', async ([, files, answer]) => {
  expect(await answerOf({ 'k8s/db.yaml': ring(), ...files })).toBe(answer)
})

test('nothing that may not apply clears a weak keyspace', async () => {
  const mending = fc.constantFrom(
    MEND,
    BY_FACTOR,
    'DROP KEYSPACE shop;',
    cql('CREATE', "'datacenter1': 3"),
  )
  const places: ((statement: string) => Files)[] = [
    (text) => ({ 'db/2.cql': `-- ${text}\n/* ${text} */ INSERT INTO a (b) VALUES ($$${text}$$);` }),
    (text) => ({ 'db/3.cql': `-- +goose Down\n${text}`, 'db/3.down.cql': text }),
    (text) => ({ 'db/0.cql': text }),
    (text) => ({ 'db/4_notes.txt': text, 'README.md': text }),
    (text) => ({ 'db/5_staging.cql': text, 'other/6.cql': text }),
    (text) => ({ 'db/7.sh': `echo "${text}"; [ "$1" ] && ${send(text)}` }),
    (text) => ({ 'db/8.cql.j2': `{% if big %}${text}{% endif %}` }),
    (text) => ({ 'db/Makefile': `grow:\n\t${send(text)}` }),
    (text) => ({ 'k8s/cron.yaml': job('cron', send(text), 'CronJob') }),
    (text) => ({
      'k8s/grow.yaml': job(
        'grow',
        `# ${send(text)}\ngrow() { ${send(text)}; }\ntest -e /a && grow`,
      ),
    }),
    (text) => ({ 'k8s/unused.yaml': configMap('unused', { 'a.cql': text }) }),
  ]
  const setups = fc.constantFrom<Files>(
    { 'db/1.cql': WEAK + OTHER },
    { 'db/1.sh': send(WEAK) },
    { 'k8s/create.yaml': creating },
  )
  const additions = fc.array(fc.tuple(fc.constantFrom(...places), mending), {
    minLength: 1,
    maxLength: 5,
  })
  await fc.assert(
    fc.property(setups, additions, async (setup, added) => {
      const files = Object.assign(
        { 'k8s/db.yaml': ring(), ...setup },
        ...added.map(([place, text]) => place(text)),
      )
      expect([AT_RISK, UNREAD]).toContain(await answerOf(files))
    }),
    { numRuns: 60 },
  )
})
