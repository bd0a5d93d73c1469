import { bestSource } from '../../base/model/fact.ts'
import { iniParser } from '../../discovery/server-config/formats.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'
import type { System } from '../../discovery/topology/system.ts'
import { RABBITMQ_PITFALLS } from './pitfalls.ts'
import { RABBITMQ_STORAGE } from './storage.ts'

const RABBITMQ: Dialect = { files: /\.conf$/, parse: iniParser(/^$/) }

export const rabbitmqSystem: System = {
  name: 'rabbitmq',
  title: 'RabbitMQ',
  pitfalls: RABBITMQ_PITFALLS,
  storage: RABBITMQ_STORAGE,
  products: [{ title: 'RabbitMQ', image: /^rabbitmq$/, isAuxiliary: true }],
  ports: [5672],
  proxy: /^amqproxy$/,
  modes: [
    {
      decides: 'majority',
      assumes: 'quorum queues with a member on each pod',
      joinedBy: (config) =>
        bestSource(
          config.settings(RABBITMQ).matching(/^cluster\.formation\./),
          config.variables(/^(RABBITMQ_CLUSTER_NODE_NAME|K8S_SERVICE_NAME)$/),
          config.variables(/^RABBITMQ_PLUGINS$/, /peer_discovery/),
          // Its operator sets this label.
          config.hasLabel(/^app\.kubernetes\.io\/part-of$/, /^rabbitmq$/),
          config.mentions(/peer.discovery|cluster_(formation|nodes)|join_cluster/i),
        ),
    },
  ],
}
