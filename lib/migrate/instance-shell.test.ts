import { describe, expect, test } from 'vitest'
import { drainNode, readServing } from './identity.ts'
import { type InstanceShell, runOn, type ShellHost } from './instance-shell.ts'

const HOST: ShellHost = { instanceId: 'i-1', address: '' }

/** A team's wrapper, in which "$@" is the `bash -s` that it should start. */
const wrapper = (script: string): InstanceShell => ({ command: ['bash', '-c', script, 'wrapper'] })

describe.for([
  ['only starts bash', '"$@"'],
  ['prints banners', 'printf "none\\nWelcome"; "$@"; code=$?; echo Bye; exit $code'],
  ['echoes its input', 'text=$(cat); echo "$text"; "$@" <<< "$text"'],
  ['echoes each line as it is read', '"$@" -v 2>&1'],
  ['ends lines with CRLF', `"$@" | awk '{ printf "%s\\r\\n", $0 }'`],
  ['loses the exit code', '"$@"; true'],
] as const)('a command that %s', ([, script]) => {
  const run = (text: string): Promise<string> => runOn(wrapper(script), HOST, text)

  test('returns exactly what the script prints', async () => {
    expect(await run('true')).toBe('')
    expect(await run('printf a # no line break')).toBe('a')
    expect(await run('echo a; exit\necho b')).toBe('a\n')
    expect(await run('exec echo a')).toBe('a\n')
    expect(await run('cat > /dev/null\necho a')).toBe('a\n')
    const text = `'a' "$b" \\n\t!c ü )\n`
    expect(await run(`cat << 'END'\n${text}END`)).toBe(text)
  })

  test('fails if the script fails', async () => {
    await expect(run('echo why; exit 7')).rejects.toThrow('on i-1 ended with exit code 7: why')
    await expect(run('set -e\nfalse\necho a')).rejects.toThrow('exit code 1')
    await expect(run('if')).rejects.toThrow(/exit code [12]/)
  })
})

test.for([
  ['passes no input on', '"$@" < /dev/null'],
  ['only echoes its input', 'cat'],
  ['only queues the script', 'echo CommandId: 1'],
  ['passes a part of its input on', 'head -n 3 | "$@"; true'],
])('a command that %s has drained nothing, and tells nothing', async ([, script = '']) => {
  await expect(drainNode(wrapper(script), HOST)).rejects.toThrow('must pass its standard input')
  expect(await readServing(wrapper(script), HOST, undefined)).toMatchObject({
    isServing: undefined,
  })
})

test.for([
  ['"$@" | head -n 2', 'was cut off'],
  ['"$@" | tail -n 2', 'was cut off'],
  ['"$@"; exit 255', 'exit code 255'],
])('the answer of %s does not count', async ([script = '', reason]) => {
  await expect(runOn(wrapper(script), HOST, 'echo a; echo b')).rejects.toThrow(reason)
})
