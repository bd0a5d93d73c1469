import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { parseScript } from '../shell.ts'

test('trims a known name as bash does, and leaves an unknown one alone', () => {
  const words = ['#', '##', '%', '%%'].flatMap((operator) =>
    ['*-', '-*', '?', 'us-', '.', 'x*'].map((pattern) => `\${A${operator}${pattern}}`),
  )
  const argsWith = (value: string) =>
    parseScript(`run ${words.join(' ')}`, { variables: new Map([['A', value]]) }).commands[0]?.args
  const said = execFileSync('bash', ['-c', `A=us-east-1a; echo -n ${words.join(' ')}`], {
    encoding: 'utf8',
  })
  expect(argsWith('us-east-1a')).toEqual(said.split(' '))
  expect(argsWith('$(metadata.name)')).toEqual(words)
})
