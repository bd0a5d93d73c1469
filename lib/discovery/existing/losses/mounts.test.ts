import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { type DataPlaces, type Filesystem, volumeLosses } from './mounts.ts'
import { parseFilesystem, SHOW_FILESYSTEM } from './read-filesystem.ts'

const volumes = [
  { name: 'claim', persistentVolumeClaim: { claimName: 'data-0' } },
  { name: 'scratch', emptyDir: {} },
  { name: 'host', hostPath: { path: '/mnt' } },
  { name: 'own', ephemeral: {} },
]

function lossesOf(mounts: Record<string, string>, places: DataPlaces, seen?: Filesystem): string {
  const volumeMounts = Object.entries(mounts).map(([mountPath, name]) => ({ mountPath, name }))
  const container = { name: 'db', volumeMounts }
  return volumeLosses({ spec: { containers: [container], volumes } }, container, places, seen)
    .map(({ id, text }) => `${id}: ${text}`)
    .join('\n')
}

test.for<[Record<string, string>, string, RegExp]>([
  [{ '/data': 'claim' }, '/data', /^$/],
  [{ '/data/': 'claim' }, '/data/db/', /^$/],
  [{ '/data': 'scratch', '/data/db': 'claim' }, '/data/db', /^$/],
  [{ '/data': 'claim', '/data/db': 'scratch' }, '/data/db', /^no-volume.*emptyDir volume scratch/],
  [{ '/data': 'claim' }, '/database', /^no-volume.*container's own file system/],
  [{ '/data': 'claim' }, '/data/../tmp', /^no-volume/],
  [{ '/data/db': 'claim' }, '/data', /^no-volume/],
  [{ '/data': 'host' }, '/data', /^no-volume.*hostPath/],
  [{ '/data': 'own' }, '/data', /^no-volume.*ephemeral/],
])('with the mounts %j, data in %s', ([mounts, directory, expected]) => {
  expect(lossesOf(mounts, { reported: [directory] })).toMatch(expected)
})

test('every reported directory must last', () => {
  expect(lossesOf({ '/data': 'claim' }, { reported: ['/data', '/log'] })).toMatch(/in \/log is on/)
})

test.for<[Record<string, string>, string[] | undefined, RegExp]>([
  [{ '/data': 'claim' }, ['/other', '/data/db'], /^$/],
  [{ '/backup': 'claim' }, ['/data'], /^unknown-directory/],
  [{ '/backup': 'claim' }, undefined, /^$/],
  [{ '/data': 'scratch' }, undefined, /^no-volume.*mounts no persistent volume/],
])('a server that names no directory, with the mounts %j and the usual %j', (row) => {
  expect(lossesOf(row[0], { usual: row[1] })).toMatch(row[2])
})

test('a VOLUME of the image hides the claim above it', () => {
  const mounts = 'overlay / overlay rw 0 0\n/dev/b /my\\040data ext4 rw 0 0\n'
  const lossesWith = (more: string): string =>
    lossesOf(
      { '/my data': 'claim' },
      { reported: ['/my data/db'] },
      parseFilesystem(mounts + more, []),
    )
  expect(lossesWith('')).toBe('')
  expect(lossesWith('/dev/a /my\\040data/db xfs rw 0 0\n')).toMatch(/on a volume of the image/)
})

test('links count by where they lead, and a usual directory only if it exists', () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'zonefall-mounts-')))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const at = (name: string): string => join(root, name)
  for (const name of ['volume', 'other']) mkdirSync(at(name))
  symlinkSync(at('volume'), at('in $(x)'))
  symlinkSync(at('other'), at('volume/out'))
  const paths = ['volume/missing', 'in $(x)', 'volume/out'].map((name) => at(name))
  const output = execFileSync('sh', ['-c', SHOW_FILESYSTEM, 'sh', ...paths], { timeout: 20_000 })
  const seen = parseFilesystem(output.toString(), paths)
  const mounts = { [at('volume')]: 'claim' }
  expect(seen.mountPoints).toContain('/proc')
  expect(lossesOf(mounts, { reported: [at('in $(x)')] }, seen)).toBe('')
  expect(lossesOf(mounts, { reported: [at('volume/out')] }, seen)).toMatch(/^no-volume/)
  expect(lossesOf(mounts, { usual: [at('volume/missing')] }, seen)).toMatch(/^unknown-directory/)
})
