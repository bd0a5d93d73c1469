import { byPublisher, type Storage } from '../../discovery/topology/storage.ts'
import { ELASTICSEARCH } from './settings.ts'

export const ELASTICSEARCH_STORAGE: Storage = {
  program: /^(elasticsearch|opensearch|eswrapper)$/,
  directories(server) {
    const product = server.repository.endsWith('/opensearch') ? 'opensearch' : 'elasticsearch'
    const own = `/usr/share/${product}/data`
    const paths = {
      library: own,
      elasticsearch: own,
      opensearchproject: own,
      bitnami: `/bitnami/${product}/data`,
    }
    const named = server.config.settings(ELASTICSEARCH).resolved('path.data')
    return [{ named, ...byPublisher(server, paths) }]
  },
}
