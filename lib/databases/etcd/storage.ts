import { isCertain } from '../../base/model/fact.ts'
import { NO_CRASH_SAFETY } from '../../base/model/hazards.ts'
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
  losses({ part, config }) {
    const on = config
      .settings(ETCD)
      .booleans('unsafe-no-fsync')
      .filter(({ value }) => value)
    if (on.length === 0) return []
    return [
      {
        id: NO_CRASH_SAFETY.id,
        severity: on.some(isCertain) ? 'medium' : 'low',
        text: `${part.name} turns on unsafe-no-fsync, so a power cut can corrupt the log of a member.`,
        fix: 'Remove that setting.',
      },
    ]
  },
}
