import { execFileSync } from 'node:child_process'
import { mkdir, mkdtempDisposable, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { directoriesScript, parseDirectories } from './read-directories.ts'
import { parseSettings, readNode } from './read-node.ts'
import { parseTables } from './read-tables.ts'

test('reads the tables of the users and the logins, with their last compactions', () => {
  const table = (title: string, count: number) =>
    `\t\t${title}\n\t\tSSTable count: ${count}\n\t\tOld SSTable count: 0\n\t\tNumber of partitions (estimate): ${count}0\n`
  const said = `Keyspace : system\n${table('Table: local', 9)}Keyspace : system_of_ours\n${table('Table: t', 2)}${table('Table (index): t.i', 7)}Keyspace : system_auth\n${table('Table: roles', 1)}
00000001-0001-1000-9e02-7f32d271c58a system_of_ours t 2027-01-02T02:09:17 10 5 {1:2}
ffffffff-0000-1000-9e02-7f32d271c58a system_of_ours t 2027-01-02T02:09:17 10 5 {1:2}`
  expect(parseTables(said)).toEqual({
    'system_of_ours.t': { sstables: 2, partitions: 20, compactedAt: 2 ** 32 + 1 },
    'system_auth.roles': { sstables: 1, partitions: 10, compactedAt: 0 },
  })
  expect(parseTables(said.replace('count: 2', 'count: ?'))).toBeUndefined()
})

test('keeps the protections of cassandra.yaml, and none of its passwords', () => {
  expect(
    parseSettings(`Welcome!\nprocess 7 /var/lib/cassandra
authenticator: { class_name: org.apache.cassandra.auth.PasswordAuthenticator }
client_encryption_options: { enabled: yes, keystore_password: hunter2 }
server_encryption_options: { require_client_auth: true }
commitlog_directory: /log`),
  ).toEqual({
    pid: '7',
    named: [
      { role: 'data', path: '/var/lib/cassandra/data' },
      { role: 'commit log', path: '/log' },
    ],
    protections: {
      authenticator: 'PasswordAuthenticator',
      'client_encryption_options.enabled': 'true',
      'client_encryption_options.optional': 'false',
    },
  })
})

test('a shell that refuses everything gives an empty report', async () => {
  expect(await readNode(() => Promise.reject(new Error('denied')), [])).toEqual({})
})

test.for([
  ['disk\t9:0\tvol0a   ', { volumeId: 'vol-0a' }],
  ['disk\t9:0\tmd', { obstacle: 'is on the RAID /dev/x' }],
  ['disk\t9:0\tpartition', { obstacle: 'is on the partition /dev/x' }],
  ['disk\t9:0\tAWS1234', { obstacle: 'is on /dev/x, which is no EBS data volume' }],
  ['disk\t8:0\tvol-0a', { obstacle: 'is on /dev/x, which is no EBS data volume' }],
  [
    'mount\t3 2 8:0 / /my\\040db/data/shop rw - xfs /dev/y rw',
    { obstacle: 'contains the link or mount /my db/data/shop' },
  ],
  ['', {}],
] as const)('a directory under a bind mount, with %j', ([line, expected]) => {
  const said = `${line}\nmount\t1 0 1:1 / / rw - ext4 /dev/root rw\nmount\t2 1 9:0 /sub /my\\040db rw shared:1 - xfs /dev/x rw\ndirectory\t/my db/data\t998\t`
  expect(
    parseDirectories(
      said,
      [{ role: 'data', path: '/link' }],
      [{ id: 'vol-0a', device: '/dev/sdf' }],
    ),
  ).toEqual([
    {
      role: 'data',
      path: '/my db/data',
      inVolume: '/sub/data',
      fsType: 'xfs',
      owner: 998,
      ...expected,
    },
  ])
})

test.runIf(process.platform === 'linux')(
  'the script follows a link to the data, and finds one out of it',
  async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-'))
    const [real, path] = [join(folder.path, 'real'), join(folder.path, "it's $HOME")]
    await mkdir(real)
    await symlink(real, path)
    await symlink('/usr', join(real, 'shop'))
    const named = [{ role: 'data', path }] as const
    const said = execFileSync('bash', ['-c', directoriesScript('self', named, [])], {
      encoding: 'utf8',
    })
    expect(parseDirectories(said, named, [])).toMatchObject([
      { path: real, obstacle: `contains the link or mount ${real}/shop` },
    ])
  },
)
