import type { InstanceNetworkInterface } from '@aws-sdk/client-ec2'
import { expect, test } from 'vitest'
import { losesAddressAtStop } from './public-address.ts'

const automatic = { Association: { PublicIp: '203.0.113.7', IpOwnerId: 'amazon' } }
const elastic = { Association: { PublicIp: '203.0.113.8', IpOwnerId: '123456789012' } }
const primary = { Attachment: { DeviceIndex: 0 }, PrivateIpAddresses: [{ Primary: true }] }
const second = { Attachment: { DeviceIndex: 1 } }
const secondCard = { Attachment: { DeviceIndex: 0, NetworkCardIndex: 1 } }
const prefixes = { Ipv4Prefixes: [{ Ipv4Prefix: '10.0.1.16/28' }] }
const forPods = { PrivateIpAddresses: [{ Primary: true }, { Primary: false }] }

test.for<[string, InstanceNetworkInterface[], boolean]>([
  ['behind a NAT gateway', [{ ...primary, ...forPods }, second], false],
  ['with an Elastic IP', [{ ...primary, ...forPods, ...elastic }, second], false],
  ['with one interface and prefixes', [{ ...primary, ...automatic, ...prefixes }], false],
  ['with two interfaces', [second, { ...primary, ...automatic }], true],
  ['with two network cards', [secondCard, { ...primary, ...automatic }], true],
  [
    'with an Elastic IP only on its second interface',
    [
      { ...second, ...elastic },
      { ...primary, ...automatic },
    ],
    true,
  ],
  [
    'whose first pod will bring a second interface',
    [{ ...primary, ...automatic, ...forPods }],
    true,
  ],
])('whether a node %s loses its public address at a stop', ([, NetworkInterfaces, loses]) => {
  expect(losesAddressAtStop({ NetworkInterfaces })).toBe(loses)
})
