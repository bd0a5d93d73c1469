import { byPublisher, type Storage } from '../../discovery/topology/storage.ts'
import { ZOOKEEPER } from './settings.ts'

const PATHS = {
  library: '/data',
  bitnami: '/bitnami/zookeeper/data',
  confluentinc: '/var/lib/zookeeper/data',
}

export const ZOOKEEPER_STORAGE: Storage = {
  program: /^(zkServer\.sh|start-zookeeper|zookeeper-server-start(\.sh)?)$/,
  directories(server) {
    // ClickHouse Keeper speaks the protocol, but has other settings.
    if (server.repository.endsWith('/clickhouse-keeper')) return []
    const settings = server.config.settings(ZOOKEEPER)
    const [data = [], log = []] = [
      ['dataDir', 'data_dir'],
      ['dataLogDir', 'data_log_dir'],
    ].map((names) => names.flatMap((name) => settings.resolved(name)))
    // Docker's image gives the transaction log a folder of its own, unless the pod brings a file.
    const isApart =
      server.repository === 'library/zookeeper' && settings.values('dataDir').length === 0
    return [
      { named: data, ...byPublisher(server, PATHS) },
      { named: log, byDefault: isApart ? '/datalog' : undefined },
    ]
  },
}
