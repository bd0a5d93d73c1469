import { byPublisher, type Storage } from '../../discovery/topology/storage.ts'
import { ETCD } from './settings.ts'

export const ETCD_STORAGE: Storage = {
  program: /^etcd$/,
  directories(server) {
    const settings = server.config.settings(ETCD)
    // By default, etcd makes a folder with the member's name in its working directory.
    const own = `${server.container.workingDir ?? ''}/NAME.etcd`
    const paths = { coreos: own, 'etcd-development': own, bitnami: '/bitnami/etcd/data' }
    return [
      { named: settings.resolved('data-dir'), ...byPublisher(server, paths, '/var/lib/etcd') },
      { named: settings.resolved('wal-dir') },
    ]
  },
}
