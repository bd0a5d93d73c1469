import { execSync } from 'node:child_process'
import { chownSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { giveToSudoUser } from './give-to-sudo-user.ts'

const RUN = `mkdir -p out/run other; touch out/run/run.json out/notes other/file
  ln -s ../../other out/run/link; ln other/file out/run/hard`

test.runIf(process.getuid?.() === 0).for([
  ["the user's", 1234, 'out out/run out/run/link out/run/run.json'],
  ["root's", 0, ''],
] as const)('under sudo in %s folder, the user gets only runs of their own', ([, owner, given]) => {
  const cwd = mkdtempSync(join(tmpdir(), 'zonefall-sudo-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  chownSync(cwd, owner, owner)
  const give = giveToSudoUser(join(cwd, 'out'), { SUDO_UID: '1234', SUDO_GID: '1234' })
  execSync(RUN, { cwd })
  give()
  expect(execSync('find * -uid 1234 | sort | xargs', { cwd, encoding: 'utf8' }).trim()).toBe(given)
})
