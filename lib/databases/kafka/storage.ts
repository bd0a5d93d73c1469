import { byPublisher, type Storage } from '../../discovery/topology/storage.ts'
import { KAFKA } from './settings.ts'

const PATHS = {
  // The folder below it depends on the version, and on whether any setting is given.
  apache: '/tmp',
  bitnami: '/bitnami/kafka/data',
  confluentinc: '/var/lib/kafka/data',
}

export const KAFKA_STORAGE: Storage = {
  program: /^(kafka-server-start(\.sh)?|kafka_run\.sh)$/,
  directories(server) {
    const settings = server.config.settings(KAFKA)
    const several = settings.resolved('log.dirs')
    // In a script, LOG_DIR is the folder of the server's messages.
    const named = several.length > 0 ? several : settings.matching(/^log\.dir$/)
    return [
      { named, ...byPublisher(server, PATHS, '/var/lib/kafka/data-0') },
      { named: settings.resolved('metadata.log.dir') },
    ]
  },
  hazards: [
    {
      id: 'no-topic-deletion',
      severity: 'low',
      isRunOnly: true,
      summary: "Kafka deletes no topics, so the test's topic would stay in a running cluster.",
    },
  ],
}
