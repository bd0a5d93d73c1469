import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parseProcesses, processCommand, survivorsOf } from './process-script.ts'

function line({ pid = 7, state = 'T', flags = 0x400100, pending = '0', ticks = 50 } = {}): string {
  return `${pid} ${pending.padStart(16, '0')} 900 (my (odd) name) ${state} 1 1 1 0 -1 ${flags} ${'0 '.repeat(12)}${ticks} 0\n`
}

test('the oldest process comes first, and its name may hold spaces and parentheses', () => {
  const own = `3 0 ${readFileSync('/proc/self/stat', 'utf8')}`
  expect(parseProcesses(`${own}sh: not found\n${line({ ticks: 1 })}`)).toMatchObject([
    { pid: 7, program: 'my (odd) name', state: 'stopped', startTicks: '1' },
    { pid: 3, state: 'awake' },
  ])
})

test.for([
  ['was continued', { state: 'S' }, ['awake']],
  ['has a SIGTERM waiting', { pending: '4000' }, ['stopped']],
  ['waits for a disk', { state: 'D' }, ['blocked']],
  ['was woken by SIGKILL', { state: 'R', pending: '4100' }, []],
  ['is exiting', { state: 'S', flags: 0x400104 }, []],
  ['has left its number to another', { state: 'S', ticks: 51 }, []],
] as const)('a paused process that %s', ([, now, states]) => {
  const left = survivorsOf(parseProcesses(line()), parseProcesses(line(now)))
  expect(left.map(({ state }) => state)).toEqual(states)
})

test.for(['', 'containerd://', 'containerd://a'])('"%s" would match other containers', (id) => {
  expect(() => processCommand('KILL', id, 'node')).toThrow('is not the id of a container')
})
