import { execFileSync, spawnSync } from 'node:child_process'
import { chownSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { giveNewFiles } from './give-to-sudo-user.ts'
import { INSTALL_ROOT } from './installation.ts'

const USER = { uid: 1234, gid: 1234 }
let home = ''

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'zonefall-sudo-'))
  chownSync(home, USER.uid, USER.gid)
})
afterEach(() => rmSync(home, { recursive: true }))

function sh(script: string): string {
  return execFileSync('sh', ['-ec', script], { cwd: home, encoding: 'utf8' }).trim()
}

const ofRoot = (): string => sh('find * -uid 0 | LC_ALL=C sort | xargs')

test.for([
  ['new folders of any depth', 'mkdir -p a/b/c/d/e/f; touch a/b/c/d/e/f/file', ''],
  ["a file in the user's folders", 'mkdir -p a/b/c; chown -R 1234 a; touch a/b/c/file', ''],
  [
    "vitest's results in the user's cache",
    'd=node_modules/.vite/vitest/1a; mkdir -p $d; chown -R 1234 .; touch $d/results.json',
    '',
  ],
  ['a link, but not its target', 'ln -s /etc link; touch file; ln file hard', 'file hard'],
  ["nothing in somebody else's folder", 'mkdir a; chown 999 a; touch a/file', 'a/file'],
  [
    "the folders above the lab's cache, but not that cache",
    'mkdir -p cache/zonefall/locks',
    'cache/zonefall cache/zonefall/locks',
  ],
] as const)('the user gets %s', ([, script, kept]) => {
  sh(script)
  expect(giveNewFiles(USER, [home, join(home, 'missing')], 0)).toEqual([])
  expect(ofRoot()).toBe(kept)
})

test('of older files, the user gets only the folder of a run', () => {
  sh('mkdir -p data killed/logs; touch notes data/file killed/run.json')
  giveNewFiles(USER, [home], Date.now() + 2000)
  expect(ofRoot()).toBe('data data/file notes')
})

test("the lab's files stay as they are, also in the user's folder and by their path", () => {
  sh('mkdir -p zonefall/locks zonefall/labs/one; chown 1234 zonefall')
  giveNewFiles(USER, [home, join(home, 'zonefall/labs/one')], 0)
  expect(ofRoot()).toBe('zonefall/labs zonefall/labs/one zonefall/locks')
})

test('the user gets the new folders above a path, and nothing beside them', () => {
  sh('mkdir -p a/b other; touch a/b/file')
  giveNewFiles(USER, [join(home, 'a/b/file')], 0)
  expect(ofRoot()).toBe('other')
})

test.for([
  [['init', '--workflow'], 'project/.github/workflows/zonefall.yml'],
  [['survey', '-f', join(INSTALL_ROOT, 'manifests/etcd'), '--junit=../a/b.xml'], 'a/b.xml'],
] as const)('`%s` under sudo -E leaves nothing that belongs to root', ([args, written]) => {
  sh('mkdir project; chown 1234 project')
  spawnSync(process.execPath, [join(INSTALL_ROOT, 'lib/cli/bin.js'), ...args], {
    cwd: join(home, 'project'),
    env: { PATH: process.env['PATH'], HOME: home, SUDO_UID: '1234', SUDO_GID: '1234' },
  })
  expect(sh(`stat -c %u:%g ${written}; find . -uid 0`)).toBe('1234:1234')
})
