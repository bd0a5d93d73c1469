import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, test } from 'vitest'

const code = `
  import { Interrupts } from '${join(import.meta.dirname, 'interrupts.ts')}'
  const going = setInterval(() => {}, 1000)
  new Interrupts().listen((reason) => {
    console.log(reason)
    clearInterval(going)
  })
  console.log('listens')`

test('a SIGTERM to npm, which ends only its shell, interrupts the run', async () => {
  const shell = spawn(
    'sh',
    ['-c', '"$0" --input-type=module --eval "$1"; true', process.execPath, code],
    {
      env: { ...process.env, npm_command: 'exec' },
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  )
  const lines = createInterface(shell.stdout)
  expect(await once(lines, 'line')).toEqual(['listens'])
  shell.kill('SIGTERM')
  expect(await once(lines, 'line')).toEqual(['SIGTERM'])
})
