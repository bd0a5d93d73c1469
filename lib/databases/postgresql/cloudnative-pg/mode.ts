import { bestSource, guessed, parsed } from '../../../base/model/fact.ts'
import type { Layout } from '../../../discovery/topology/layout.ts'
import { presentOf, spreadYaml } from '../../../discovery/topology/fixes.ts'
import type { Part } from '../../../discovery/topology/parts.ts'
import { labelsOf } from '../../../discovery/topology/settings.ts'
import type { Surroundings } from '../../../discovery/topology/surroundings.ts'
import type { Reading } from '../../../discovery/topology/reading.ts'
import type { Mode } from '../../../discovery/topology/system.ts'
import { exemptRole } from '../commit-statements.ts'
import { askCommits, stopsWaiting, waitsForStandbys } from '../commits.ts'
import {
  type ClusterSpec,
  CNPG_API,
  isReplica,
  neverWaits,
  specOf,
  synchronousFix,
} from './cluster-spec.ts'
import { type InitExemptions, initExemptions } from './init-sql.ts'

export const CLUSTER_LABEL = /^cnpg\.io\/cluster$/
const RESOURCE = {
  apiVersion: CNPG_API,
  kind: 'Cluster',
  rbacName: 'clusters.postgresql.cnpg.io',
  shows: 'what commits wait for',
}
const SKIP = 'cnpg.io/reconciliationLoop'

export const CLOUDNATIVE_PG: Mode = {
  title: 'CloudNativePG',
  decides: 'kubernetes',
  resource: RESOURCE,
  shownBy: (config) => bestSource(config.hasLabel(CLUSTER_LABEL)),
  read,
}

function read(database: Layout, around: Surroundings): Reading {
  const { namespace, name } = database
  const cluster = around.object(RESOURCE.kind, namespace, name)
  const spec = specOf(cluster)
  const fix = synchronousFix(name, spec)
  const isUnread = !cluster && around.view.unread?.includes(RESOURCE.rbacName)
  const skipped = {
    reason: `With ${SKIP}: disabled, no standby of ${name} is promoted. Without the primary's zone, writes stop.`,
    fix: `Remove the annotation ${SKIP} from Cluster ${name}.`,
  }
  return {
    ...(spec && commitsOf(name, spec, fix, initExemptions(spec, namespace, around))),
    failover: {
      obstacle: cluster?.metadata?.annotations?.[SKIP] === 'disabled' ? parsed(skipped) : undefined,
      delay:
        spec &&
        parsed({
          seconds: spec.failoverDelay,
          setting: 'failoverDelay',
          fix: `In the spec of Cluster ${name}:\nfailoverDelay: 0`,
        }),
    },
    doubt:
      spec && isReplica(name, spec)
        ? 'It is a replica of another cluster, which takes the writes.'
        : undefined,
    unreadDoubt: isUnread
      ? 'A standby can take over, but its Cluster may not be read, so it is unknown what commits wait for.'
      : undefined,
    assumes: around.view.isPlanned ? 'an operator with pods in 2 zones' : undefined,
    // It holds its primary on purpose, and switches over when the node is cordoned.
    operatorBudgets: [`${name}-primary`],
    fixes: {
      threeZones: `A server that has a volume moves only with a new one: replace one standby at a time. ${fix}`,
      spread: `Add to the spec of Cluster ${name}:\n${spreadYaml({ 'cnpg.io/cluster': name, 'cnpg.io/podRole': 'instance' }, presentOf(database.members))}`,
      replicate: fix,
      askCommits: askCommits(database),
      proxy: poolerFix,
    },
  }
}

function commitsOf(
  name: string,
  spec: ClusterSpec,
  fix: string,
  { all, ofApplication }: InitExemptions,
): Pick<Reading, 'commits' | 'writeQuorum'> {
  const { synchronous } = spec.postgresql ?? {}
  const confirmations = neverWaits(spec) ? 0 : (synchronous?.number ?? spec.maxSyncReplicas ?? 0)
  // Otherwise the operator lowers the number when standbys are missing.
  const isRequired = confirmations > 0 && synchronous && synchronous.dataDurability !== 'preferred'
  const loophole = isRequired ? exemptRole(name, all) : stopsWaiting(name, fix)
  const quorum = { servers: confirmations + 1, reason: waitsForStandbys(name, confirmations), fix }
  const resets = ofApplication.map(({ of }) => `ALTER ${of} RESET synchronous_commit;`)
  const exempt = {
    confirmations: 0,
    replica: 'standby',
    setting: 'the SQL in bootstrap.initdb sets synchronous_commit',
    fix: `Remove synchronous_commit from the SQL in bootstrap.initdb of Cluster ${name}. If the Cluster exists already, also run:\n${resets.join('\n')}`,
  }
  return {
    commits:
      confirmations > 0 && resets.length > 0
        ? guessed(exempt)
        : parsed({ confirmations, replica: 'standby', fix, loophole }),
    writeQuorum: isRequired ? parsed(quorum) : undefined,
  }
}

function poolerFix(proxy: Part): string | undefined {
  const pooler = labelsOf(proxy)['cnpg.io/poolerName']
  if (pooler === undefined) return undefined
  const present = presentOf(proxy.members)
  const { replicas = 0, hasZoneRule } = present
  const spread = spreadYaml({ 'cnpg.io/poolerName': pooler }, present).replaceAll(/^/gm, '    ')
  const lines = [
    ...(replicas < 2 ? ['instances: 2'] : []),
    ...(hasZoneRule ? [] : [`template:\n  spec:\n    containers: []\n${spread}`]),
  ]
  return lines.length === 0
    ? `In the template of Pooler ${pooler}, remove any affinity that ties it to one zone.`
    : [`In the spec of Pooler ${pooler}:`, ...lines].join('\n')
}
