import { NO_PERSISTENCE } from '../../base/model/hazards.ts'
import { byPublisher, type Storage } from '../../discovery/topology/storage.ts'
import { MONGOD } from './settings.ts'

const PATHS = { library: '/data/db', bitnami: '/bitnami/mongodb/data/db' }

export const MONGODB_STORAGE: Storage = {
  program: /^mongod$/,
  directories(server) {
    const settings = server.config.settings(MONGOD)
    const named = ['dbpath', 'storage.dbPath'].flatMap((name) => settings.resolved(name))
    // The agent of MongoDB's operator writes the server's file.
    if (server.part.template.spec?.containers.some(({ name }) => name === 'mongodb-agent'))
      return [{ named, usual: ['/data'] }]
    const imageVolume = server.repository === 'library/mongo' ? PATHS.library : undefined
    return [{ named, ...byPublisher(server, PATHS), imageVolume }]
  },
  losses({ part, config }) {
    const settings = config.settings(MONGOD)
    const engines = ['storageEngine', 'storage.engine'].flatMap((name) => settings.resolved(name))
    if (engines.every(({ value }) => value !== 'inMemory')) return []
    const text = `${part.name} has the storage engine inMemory, so a member that restarts has lost its data.`
    return [
      {
        id: NO_PERSISTENCE.id,
        severity: 'medium',
        text,
        fix: 'Use the storage engine wiredTiger.',
      },
    ]
  },
}
