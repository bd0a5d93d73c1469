import { expect, test, vi } from 'vitest'
import { stringify } from 'yaml'
import { ring } from '../../../test/benches/team-repository.ts'
import { answerOf, AT_RISK, UNREAD } from './testing/answers.ts'
import { surveyOf } from './testing/of-repository.ts'

vi.setConfig({ testTimeout: 120_000 })

const SCHEMA = `-- für\nCREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 1};\n`
const marked = (text: string) => Buffer.from(`\u{FEFF}${text}`, 'utf16le')

test.for<[string, (text: string) => Buffer]>([
  ['UTF-8 with a mark', (text) => Buffer.from(`\u{FEFF}${text}`)],
  ['UTF-16LE', marked],
  ['UTF-16BE', (text) => marked(text).swap16()],
  [
    'UTF-16LE with a Chinese comment',
    (text) =>
      marked(
        `${text}\n# ${'═'.repeat(40)} 订单数据库在每个可用区都保存一份副本，请不要在生产环境中修改这个文件`,
      ),
  ],
  ['Latin-1', (text) => Buffer.from(text, 'latin1')],
])('manifests and a schema in %s are read', async ([, save]) => {
  const manifests = ring().map((object) => stringify(object))
  const files = { 'db.yaml': save(manifests.join('---\n')), 'schema.txt': save(SCHEMA) }
  expect(await answerOf(files)).toBe(AT_RISK)
})

test.for<[string, Buffer]>([
  ['a.cql', Buffer.from(SCHEMA, 'utf16le')],
  ['a.sql', Buffer.from(SCHEMA, 'utf16le').swap16()],
  ['a.txt', Buffer.concat([Buffer.from('USE shop;\n'), Buffer.from(SCHEMA, 'utf16le')])],
  ['b.cql', Buffer.concat([marked('USE shop;\n'), Buffer.from(SCHEMA)])],
  ['c.cql', Buffer.concat([marked('USE shop;\n').swap16(), Buffer.from(`${SCHEMA}\n`)])],
])(
  'the schema %s is named if it cannot be decoded, and nothing is cleared',
  async ([name, bytes]) => {
    const files = { 'db.yaml': ring(), [name]: bytes }
    expect(await answerOf(files)).toBe(UNREAD)
    expect((await surveyOf(files)).leftOut).toMatchObject([
      { reason: expect.stringContaining(`${name} is neither UTF-8, nor UTF-16`) },
    ])
  },
)

test.for(['a.yaml', 'a.yaml.j2'])('%s is named if it cannot be decoded', async (name) => {
  const { leftOut } = await surveyOf({ 'db.yaml': ring(), [name]: Buffer.from('a: 1', 'utf16le') })
  expect(leftOut).toMatchObject([
    { path: expect.stringContaining(name), hint: 'Save the file as UTF-8.' },
  ])
})
