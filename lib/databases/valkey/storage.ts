import { posix } from 'node:path'
import { isInside, mountsOf } from '../../cluster/kube/mounts.ts'
import { derived, type Fact, isCertain, parsed } from '../../base/model/fact.ts'
import { NO_PERSISTENCE, OLD_SNAPSHOT, UNKNOWN_PERSISTENCE } from '../../base/model/hazards.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'
import { prefer } from '../../base/std/prefer.ts'
import type { Layout } from '../../discovery/topology/layout.ts'
import {
  byPublisher,
  type ShownLoss,
  type Storage,
  type StoringServer,
} from '../../discovery/topology/storage.ts'
import { DATA_DIRECTORIES, TURN_ON } from './losses.ts'
import { clusterModeIn, VALKEY } from './settings.ts'

/** A Sentinel's file, which often shares the ConfigMap, has a `dir` of its own. Bitnami's variables override its default file. */
const SERVER: Dialect = {
  ...VALKEY,
  files: /^(?!.*sentinel|(redis|valkey)-default).*\.conf$/,
  flagVariables: /^(REDIS|VALKEY)_(EXTRA_FLAGS|ARGS)$/,
}
const WRITES_DIR = /(^\s*|["'])dir +["'/$]/m
const NO_SNAPSHOTS = /^(""|''|on)?$/

/** For servers with one primary, and for those of a cluster. */
export const VALKEY_STORAGE: Storage = {
  program: /^(redis|valkey)(-stack)?-server$/,
  directories(server) {
    const settings = server.config.settings(SERVER)
    const own = [server.container.workingDir ?? '/data'].join()
    const bitnami = `/bitnami/${server.repository.includes('valkey') ? 'valkey' : 'redis'}/data`
    // Scripts have the word `dir` for many other things.
    const isSet =
      settings.matching(/^dir$/).length > 0 ||
      server.config.pods.some(({ scripts }) => scripts.some((text) => WRITES_DIR.test(text)))
    const named = (isSet ? settings.resolved('dir') : []).map((fact) =>
      fact.value.startsWith('.') ? derived(posix.join(own, fact.value), fact) : fact,
    )
    return [
      {
        named,
        ...byPublisher(server, { library: own, valkey: own, bitnami }, ...DATA_DIRECTORIES),
      },
    ]
  },
  losses,
}

function losses(server: StoringServer, { voters }: Layout): ShownLoss[] {
  const { part, config } = server
  const appends = appendOnly(server)
  if (appends.every(({ value }) => value)) {
    if (appends.some(isCertain)) return []
    const text = `The objects don't show whether ${part.name} has an append-only file. Without one, a restart can lose all keys.`
    const fix = 'Put appendonly yes into a flag or a ConfigMap of the server.'
    return [{ id: UNKNOWN_PERSISTENCE.id, severity: 'low', text, fix }]
  }
  const schedule = prefer(config.settings(SERVER).values('save'), isCertain).at(-1)?.value
  const savesByDefault = !isBitnami(server) || config.variables(/_RDB_POLICY$/, /\d/).length > 0
  if (schedule === undefined ? savesByDefault : !NO_SNAPSHOTS.test(schedule)) {
    const text = `Only snapshots keep the data of ${part.name}. A primary that is back before a failover has only its last snapshot, and its replicas drop all later writes.`
    return [{ id: OLD_SNAPSHOT.id, severity: 'low', text, fix: TURN_ON }]
  }
  const text = `${part.name} has neither snapshots nor an append-only file. A primary that restarts is empty, and its replicas then drop all their keys.`
  // Under Sentinel, a survey has a rule of its own for this, which users may have accepted.
  const hasSentinel = voters.length > 0 && clusterModeIn(config) === undefined
  return [{ id: NO_PERSISTENCE.id, severity: hasSentinel ? 'low' : 'medium', text, fix: TURN_ON }]
}

/** Whether the append-only file is on. Empty if the objects don't show it. */
function appendOnly(server: StoringServer): readonly Fact<boolean>[] {
  const { config, repository } = server
  const settings = config.settings(SERVER)
  const takesVariables =
    isBitnami(server) &&
    !config.hasFile(/^(redis|valkey)\.conf$/) &&
    !config.runs(VALKEY_STORAGE.program)
  const written = takesVariables ? settings.matching(/^appendonly$/) : settings.values('appendonly')
  if (written.length > 0) return settings.booleans('appendonly')
  if (hasUnreadFile(server)) return []
  if (takesVariables) return [parsed(config.variables(/_AOF_ENABLED$/, /^(?!yes$)/).length === 0)]
  // The entry point of Opstree's image turns it on.
  if (repository.startsWith('opstree/'))
    return [parsed(config.variables(/^PERSISTENCE_ENABLED$/, /^true$/).length > 0)]
  const isStock = /^(library|valkey|redis)\//.test(repository)
  return isStock || config.runs(VALKEY_STORAGE.program) ? [parsed(false)] : []
}

function hasUnreadFile({ config, unread, container, part }: StoringServer): boolean {
  const files = config.text.split(/[^\w./-]+/).filter((word) => word.endsWith('.conf'))
  // Most Secrets have only a password or a certificate.
  const hasSecretFile = mountsOf(container, part.template.spec?.volumes).some(
    ({ volume, path }) =>
      volume?.secret && (/(etc|\.conf)$/.test(path) || files.some((file) => isInside(file, path))),
  )
  return unread.length > 0 || hasSecretFile
}

function isBitnami({ repository }: StoringServer): boolean {
  return repository.startsWith('bitnami')
}
