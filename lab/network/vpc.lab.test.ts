import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'

const SCRIPT = `
import { execSync } from 'node:child_process'
import { labZones, Vpc } from ${JSON.stringify(import.meta.resolve('./vpc.ts'))}

const sh = (command) => execSync(command, { encoding: 'utf8' })
const router = () => JSON.parse(sh('ip -json link show zone-1'))[0].address
sh('mount -t tmpfs tmpfs /run')
const [zone] = labZones([{ name: 'us-east-1a' }])
const vpc = new Vpc([zone])
await vpc.create()
const seen = []
for (const at of [10, 11]) {
  await vpc.plug('m' + at, zone, '10.0.1.' + at, '10.1.' + at + '.0/24')
  seen.push(router())
}
for (const at of [10, 11]) {
  sh('ip -n m' + at + ' link delete eth0')
  seen.push(router())
}
console.log(JSON.stringify(seen))
`

test("the router keeps its hardware address while a zone's machines come and go", () => {
  const node = [process.execPath, '--input-type=module', '--eval', SCRIPT]
  const seen = JSON.parse(
    execFileSync('unshare', ['--net', '--mount', ...node], { encoding: 'utf8' }),
  )
  expect(seen).toEqual(Array.from({ length: 4 }, () => seen[0]))
})
