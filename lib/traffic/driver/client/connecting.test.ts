import { expect, test } from 'vitest'
import { connectToOneOf } from './connecting.ts'

test('the first address that works is taken, also after a server that is silent', async () => {
  const dropped: string[] = []
  const connection = await connectToOneOf(
    ['silent', 'replica', 'primary', 'other'],
    400,
    (address, tooLate) => {
      tooLate.addEventListener('abort', () => dropped.push(address))
      if (address === 'silent') return new Promise<string>(() => undefined)
      return address === 'replica'
        ? Promise.reject(new Error('read-only'))
        : Promise.resolve(address)
    },
  )
  expect(connection).toBe('primary')
  expect(dropped).toEqual(['silent'])
})

test('if no address works, the error is that of the last one', async () => {
  const refuse = (address: string) => Promise.reject(new Error(`${address} is read-only`))
  await expect(connectToOneOf(['a', 'b'], 400, refuse)).rejects.toThrow('b is read-only')
})
