import { execFileSync } from 'node:child_process'
import { statfsSync } from 'node:fs'
import { expect, test } from 'vitest'
import { mountedClaims, parseDf } from './free-space.ts'

test("it reads this machine's df", () => {
  const { blocks, bsize } = statfsSync('.')
  expect(parseDf(String(execFileSync('df', ['-Pk', '--', '.'])))?.sizeBytes).toBe(blocks * bsize)
})

test('free space is what a server may use, without the blocks that are kept for root', () => {
  const output =
    'Filesystem 1024-blocks Used Available Capacity Mounted on\nmy disk 2 1000 900 50 95% /my data\n'
  expect(parseDf(output)).toEqual({ sizeBytes: 1_024_000, freeBytes: 51_200 })
  expect(parseDf('df: not found')).toBeUndefined()
})

test('only the claims that a pod writes to are watched', () => {
  const names = ['data', 'wal', 'seed']
  const volumes = [
    ...names.map((name) => ({ name, persistentVolumeClaim: { claimName: `${name}-0` } })),
    { name: 'tmp', emptyDir: {} },
  ]
  const volumeMounts = volumes.map(({ name }) => ({
    name,
    mountPath: `/${name}`,
    readOnly: name === 'seed',
  }))
  expect(
    mountedClaims({ spec: { volumes, containers: [{ name: 'db', volumeMounts }] } }).map(
      ({ claim }) => claim,
    ),
  ).toEqual(['data-0', 'wal-0'])
})
