import { expect, test } from 'vitest'
import { otherWays } from './other-ways.ts'

test.for([
  ['darwin', 'x64', /^In a clone of zonefall, `npm run container`/],
  ['darwin', 'arm64', /^In a clone of zonefall, `npm run container`/],
  ['linux', 'riscv64', /^A container on this machine doesn't help/],
  ['win32', 'x64', /^Use Debian or Ubuntu in WSL2/],
  ['linux', 'x64', /^Boot a newer kernel/],
] as const)('%s on %s is told its own way to a lab', ([platform, arch, way]) => {
  expect(otherWays({ platform, arch })).toMatch(way)
  expect(otherWays({ platform, arch })).toMatch(/survey.*--target eks.*--target kubeconfig/)
})
