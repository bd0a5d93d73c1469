import { byPublisher, type Storage } from '../../discovery/topology/storage.ts'

const PATHS = { library: '/var/lib/rabbitmq/mnesia' }
/** Bitnami's chart has used both. */
const OF_BITNAMI = ['/bitnami/rabbitmq/mnesia', '/opt/bitnami/rabbitmq/.rabbitmq/mnesia']

export const RABBITMQ_STORAGE: Storage = {
  program: /^rabbitmq-server$/,
  directories: (server) => [
    {
      named: server.config.variables(/^RABBITMQ_MNESIA_(BASE|DIR)$/),
      ...byPublisher(server, PATHS, ...OF_BITNAMI),
    },
  ],
}
