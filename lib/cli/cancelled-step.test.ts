import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'

/** It goes on for four checks after its step's shell has ended. */
const COMMAND = `import { endWithCancelledStep } from ${JSON.stringify(join(import.meta.dirname, 'cancelled-step.ts'))}
import { existsSync } from 'node:fs'
const end = (how) => { console.log(how); process.exit() }
process.on('SIGTERM', () => end('stopped'))
endWithCancelledStep()
setTimeout(() => console.log('ready'), 1200)
setInterval(() => existsSync('ended') && setTimeout(() => end('went on'), 2000), 100)
`

/** Runs a step as GitHub's runner does, and returns the last line of the command. */
async function afterStep(script: string, isCancelled: boolean, ci = 'true'): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'zonefall-step-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  writeFileSync(join(cwd, 'command.mjs'), COMMAND)
  // Like npx, the inner shell stays between the step and the command.
  const command = `sh -c '"$NODE" command.mjs; true'`
  writeFileSync(join(cwd, 'step.sh'), `${script.replace('RUN', () => command)}\n`)
  const env = { ...process.env, CI: ci, NODE: process.execPath }
  const step = spawn('bash', ['-e', 'step.sh'], { cwd, env, detached: true, stdio: 'pipe' })
  let output = ''
  step.stdout.on('data', (chunk: Buffer) => {
    output += chunk.toString()
    if (output !== 'ready\n') return
    if (isCancelled) step.kill('SIGTERM')
    else writeFileSync(join(cwd, 'ready'), '')
  })
  step.once('exit', () => writeFileSync(join(cwd, 'ended'), ''))
  await once(step, 'close')
  return output.trim().split('\n').at(-1) ?? ''
}

const UNTIL_READY = 'until test -e ready; do sleep 0.1; done'

test.runIf(process.platform === 'linux').for([
  ['RUN', true, 'true', 'stopped'],
  ['RUN | cat', true, 'true', 'stopped'],
  ['RUN', true, '', 'went on'],
  ['setsid RUN', true, 'true', 'went on'],
  [`nohup RUN & ${UNTIL_READY}`, false, 'true', 'went on'],
  [`(nohup RUN & ${UNTIL_READY})`, false, 'true', 'went on'],
] as const)(
  'the step "%s", cancelled: %s, CI=%s: the command %s',
  { timeout: 120_000 },
  async ([script, isCancelled, ci, expected]) => {
    expect(await afterStep(script, isCancelled, ci)).toBe(expected)
  },
)
