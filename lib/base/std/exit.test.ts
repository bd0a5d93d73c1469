import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'

/** Runs a program that a timer keeps alive. */
function run(statements: string) {
  const program = `
    import { exit } from ${JSON.stringify(import.meta.resolve('./exit.ts'))}
    setInterval(() => {}, 1000)
    ${statements}`
  return spawnSync(process.execPath, ['--input-type=module', '-e', program], {
    encoding: 'utf8',
    timeout: 20_000,
  })
}

test.each([
  ['exit()', 0],
  ['process.exitCode = 2; exit()', 2],
  ['process.exitCode = 2; exit(0)', 0],
  ['exit(3)', 3],
])('%s ends with %i', (statements, status) => {
  expect(run(statements)).toMatchObject({ status, stderr: '' })
})

test('garbage is collected before the process ends', () => {
  const { stdout } = run(`
    const garbage = new WeakRef({})
    process.on('exit', () => console.log(garbage.deref() === undefined ? 'collected' : 'kept'))
    setImmediate(() => exit())`)
  expect(stdout).toBe('collected\n')
})
