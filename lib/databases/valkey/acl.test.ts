import { expect, test } from 'vitest'
import { rulesOfUser } from './acl.ts'
import { login } from './login.ts'

const loginOf = (text: string) => login({ all: {}, hasOthers: false }, ['aclfile /users.acl', text])

test.for([
  'user default on +@all >secret',
  'user\tdefault  on +@all ">secret"',
  'echo "user default on +@all >secret" >> /users.acl',
  "valkey-server --user app on #ab12 --user default on \\\n +@all '>secret' --port 6379",
  '# user default on -@all >old\nuser default on +@all >secret',
])('the login and the rules read the same ACL from %j', (text) => {
  expect(rulesOfUser(text, 'default')).toEqual([['on', '+@all', '>secret']])
  expect(loginOf(text)?.password).toEqual({ text: 'secret' })
})

test('a redirection is no password', () => {
  expect(loginOf('echo "user default on >$WORD +@all" >> /users.acl')?.password).toBe('unknown')
})
