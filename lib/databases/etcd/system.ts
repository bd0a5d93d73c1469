import { bestSource } from '../../base/model/fact.ts'
import type { System } from '../../discovery/topology/system.ts'
import { etcdFacts } from './facts.ts'
import { addsLearner, learnerRole } from './learners.ts'
import { ETCD_PITFALLS } from './pitfalls.ts'
import { ETCD } from './settings.ts'
import { turnedOn } from '../../discovery/server-config/turned-on.ts'
import { ETCD_CLIENTS } from './clients.ts'
import { ETCD_STORAGE } from './storage.ts'

const ONE_MEMBER = /^[^,]*=https?:[^,]*:\d+$/
const PROXY_COMMANDS = new Set(['grpc-proxy', 'gateway'])

export const etcdSystem: System = {
  name: 'etcd',
  title: 'etcd',
  definition: etcdFacts,
  pitfalls: ETCD_PITFALLS,
  precedence: 'last',
  ports: [etcdFacts.port],
  runsAsProxy: ({ pods }) => {
    const started = pods.flatMap((pod) => pod.commands).filter(({ program }) => program === 'etcd')
    return started.length > 0 && started.every(({ value }) => PROXY_COMMANDS.has(value[0] ?? ''))
  },
  tls: {
    required: /listen.client.urls\W+https/,
    needsCertificate: turnedOn(
      /(?<!peer.)client.cert.auth/,
      /(?<![\w-])--?client-cert-auth(?![\w=-])/,
    ),
  },
  storage: ETCD_STORAGE,
  clients: ETCD_CLIENTS,
  products: [{ title: 'etcd', image: /^etcd$/, word: 'etcd', isAuxiliary: true }],
  modes: [
    {
      decides: 'majority',
      mayBeJoinedByHand: true,
      roleOf: learnerRole,
      read: ({ namespace }, around) => ({
        doubt: around.fromScripts(namespace, addsLearner)
          ? "A script adds a learner. The objects don't show whether it has been promoted to a voter."
          : undefined,
      }),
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
