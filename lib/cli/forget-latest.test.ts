import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { forgetLatest } from './forget-latest.ts'

/** A folder of reports whose latest run has this file. */
function reportsWith(file: string): string {
  const out = mkdtempSync(join(tmpdir(), 'zonefall-latest-'))
  onTestFinished(() => rmSync(out, { recursive: true }))
  mkdirSync(join(out, 'yesterday'))
  writeFileSync(join(out, 'yesterday', file), '')
  symlinkSync('yesterday', join(out, 'latest'))
  return out
}

test(
  "a refused run doesn't leave yesterday's junit.xml as the latest",
  { timeout: 120_000 },
  () => {
    const out = reportsWith('junit.xml')
    const args = [join(import.meta.dirname, 'bin.js'), 'run', '--no-such-flag', '--out', out]
    expect(spawnSync(process.execPath, args).status).toBe(3)
    expect(existsSync(join(out, 'latest/junit.xml'))).toBe(false)
    expect(existsSync(join(out, 'yesterday/junit.xml'))).toBe(true)
  },
)

test.for([
  ['run --help', 'junit.xml'],
  ['report', 'junit.xml'],
  ['run', 'run.json'],
] as const)('%s keeps the link to a run with %s', ([command, file]) => {
  const out = reportsWith(file)
  forgetLatest([...command.split(' '), `--out=${out}`])
  expect(existsSync(join(out, 'latest', file))).toBe(true)
})
