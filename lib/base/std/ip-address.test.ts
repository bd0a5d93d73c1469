import { expect, test } from 'vitest'
import { ipAddressIn } from './ip-address.ts'

test.each([
  ['10.1.3.2', '10.1.3.2'],
  ['/10.1.3.2:7000', '10.1.3.2'],
  ['10.100.0.10#53', '10.100.0.10'],
  ['fd00:10:244:1:0:0:0:5', 'fd00:10:244:1::5'],
  ['/[FD00:0:0:0:0:0:0:5]:7000', 'fd00::5'],
  ['ring-0/fd00:0:0:1:0:0:0:5', 'fd00:0:0:1::5'],
  ['fd00::a#53', 'fd00::a'],
  ['fe80:0:0:0:0:0:0:1%eth0', 'fe80::1'],
  // Without brackets the last part is one of the address, not a port.
  ['fd00:0:0:0:0:0:0:7000', 'fd00::7000'],
  ['cassandra-0.cassandra', undefined],
  ['12:30', undefined],
  ['', undefined],
])('in %s is %s', (word, address) => {
  expect(ipAddressIn(word)).toBe(address)
})
