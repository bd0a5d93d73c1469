import { bestSource } from '../../model/fact.ts'
import type { System } from '../../topology/system.ts'
import { etcdFacts } from './facts.ts'
import { ETCD_PITFALLS } from './pitfalls.ts'
import { ETCD } from './settings.ts'
import { turnedOn } from '../../server-config/turned-on.ts'

const ONE_MEMBER = /^[^,]*=https?:[^,]*:\d+$/

export const etcdSystem: System = {
  name: 'etcd',
  title: 'etcd',
  definition: etcdFacts,
  pitfalls: ETCD_PITFALLS,
  precedence: 'last',
  tls: {
    required: /listen.client.urls\W+https/,
    needsCertificate: turnedOn(
      /(?<!peer.)client.cert.auth/,
      /(?<![\w-])--?client-cert-auth(?![\w=-])/,
    ),
  },
  products: [{ title: 'etcd', image: /^etcd$/, word: 'etcd', isAuxiliary: true }],
  modes: [
    {
      decides: 'majority',
      mayBeJoinedByHand: true,
      joinedBy: (config) =>
        bestSource(
          config.settings(ETCD).matching(/^discovery(\.srv|\.token)?$/),
          config
            .settings(ETCD)
            .matching(/^initial\.cluster$/)
            .filter(({ value }) => !ONE_MEMBER.test(value)),
          config.mentions(/initial.cluster|discovery|member add/i),
        ),
    },
  ],
}
