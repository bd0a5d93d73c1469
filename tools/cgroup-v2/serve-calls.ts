/** Runs in the guest. It reads the names of steps from the host, and answers each with JSON. */
import { open } from 'node:fs/promises'
import { inspect } from 'node:util'
import '../../test/setup.ts'
import * as steps from './steps.ts'

const byName = new Map<string, () => Promise<unknown>>(Object.entries(steps))
const port = await open('/dev/virtio-ports/calls', 'r+')
for await (const name of port.readLines()) {
  console.log(`step ${name}`)
  const step = byName.get(name)
  if (!step) throw new Error(`There is no step ${name}.`)
  const answer = await step().then(
    (seen) => ({ seen }),
    (error: unknown) => ({ error: inspect(error) }),
  )
  console.log(inspect(answer, { maxStringLength: 2000 }))
  await port.writeFile(`${JSON.stringify(answer)}\n`)
}
