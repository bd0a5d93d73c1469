import { withSwappedCopies } from '../../../fixtures/cassandra/migration/migration-mistakes.ts'
import { ARRIVALS } from '../../../fixtures/cassandra/migration/legacy-clients.ts'
import { LEGACY_TABLE } from '../../../fixtures/cassandra/migration/legacy-cluster.ts'
import { LEGACY_DATA } from '../../../fixtures/cassandra/migration/legacy-user-data.ts'
import {
  keyspaceOf,
  LOADING_WAYS,
  type LoadingWay,
} from '../../../fixtures/cassandra/migration/loading-ways.ts'
import { makeVolume } from '../../../fixtures/cassandra/migration/spare-volume.ts'
import type { Defect, DefectRun } from '../defect.ts'
import type { Ec2 } from '../../../lib/cluster/aws/ec2.ts'
import type { Copies } from '../../../lib/migrate/copies.ts'
import { runOn } from '../../../lib/migrate/instance-shell.ts'
import { InconclusiveError } from '../../../lib/base/model/errors.ts'
import type { ScenarioContext } from '../../../lib/runner/scenario/context.ts'
import type { LegacySource } from '../../../fixtures/seams.ts'
import type { Deployment } from '../../../lib/runner/scenario/deployment/deployment.ts'
import { onOneReplicaAlone } from './row.ts'
import { anySession, openSession } from '../../../lib/databases/cassandra/sessions.ts'

/** Defects for the scenarios of migrations. */
export const MIGRATION_DEFECTS: readonly Defect[] = [
  {
    name: 'row-missing-on-a-copy',
    defect: 'One of the copies lacks a row that its legacy node had.',
    seams: { beforeReplicaReads: dropLegacyRowOnOneReplica },
    red: {
      id: 'cassandra-migrated/adopt/by-name',
      errorClass: 'DataLossError',
      reason: /^cassandra-2 has (\d+) rows of digest \w+, and had (?!\1)\d+ of/,
    },
  },
  {
    name: 'volume-beside-the-copies',
    defect: 'A pod gets a volume of the same rows that is not the copy made for it.',
    seams: { copies: copyOnceMore },
    red: {
      id: 'cassandra-migrated/adopt/by-selector',
      errorClass: 'PlacementError',
      reason:
        /cassandra-data-cassandra-0 is (vol-\w+), not vol-\w+\. \1 was made beside the copies/,
    },
  },
  {
    name: 'copies-swapped',
    defect: 'Two pods get one another’s copies.',
    seams: { copies: (_ec2, copies) => Promise.resolve(withSwappedCopies(copies)) },
    red: {
      id: 'cassandra-migrated/adopt/by-selector',
      errorClass: 'IdentityError',
      reason: /^cassandra-0 is the node of i-\w+, which cassandra-1 was to become/,
    },
  },
  {
    name: 'source-written-to',
    defect: 'A file is written on the volume of a legacy machine while its copy is taken over.',
    seams: { beforeSourceIsRead: writeToSource },
    red: {
      id: 'cassandra-migrated/adopt/by-name',
      errorClass: 'LeftoverError',
      reason: /^The files on vol-\w+ of i-\w+ are not what they were/,
    },
  },
  {
    name: 'legacy-write-dropped',
    defect: 'A row that the legacy cluster had acknowledged shortly before it was drained is gone.',
    seams: { beforeLastReads: dropLegacyWrite },
    red: {
      id: 'cassandra-migrated/adopt/by-name',
      errorClass: 'DataLossError',
      reason: /^1 of \d+ writes that the legacy cluster acknowledged are missing/,
    },
  },
  {
    name: 'legacy-row-dropped',
    defect: 'A row is gone from the legacy cluster that was started again.',
    seams: { beforeSourceIsRead: dropSourceRow },
    red: {
      id: 'cassandra-migrated/roll-back/restart',
      errorClass: 'DataLossError',
      reason: /^i-\w+ has (\d+) rows of digest \w+, and had (?!\1 )\d+ of/,
    },
  },
  {
    name: 'loaded-row-dropped',
    defect: 'A row that was loaded is gone, so that the rate is that of less.',
    seams: { beforeReplicaReads: dropLoadedRow },
    red: {
      id: 'cassandra-migrated/rates/adopt-or-load',
      errorClass: 'DataLossError',
      reason: /^By sstableloader over the network cassandra-0 has (\d+) of (?!\1 )\d+ rows/,
    },
  },
]

const both = ['cassandra-migrated/adopt/by-name', 'cassandra-migrated/adopt/by-selector']

/** A legacy ring is launched for each run, and is taken over anew for each scenario. */
export const MIGRATION_RUNS: readonly DefectRun[] = [
  { suite: 'long', defects: ['row-missing-on-a-copy', 'volume-beside-the-copies'], run: both },
  { suite: 'long', defects: ['source-written-to', 'copies-swapped'], run: both },
  {
    suite: 'long',
    defects: ['loaded-row-dropped'],
    run: ['cassandra-migrated/rates/adopt-or-load'],
  },
  { suite: 'long', defects: ['legacy-write-dropped'], run: ['cassandra-migrated/adopt/by-name'] },
  { suite: 'long', defects: ['legacy-row-dropped'], run: ['cassandra-migrated/roll-back/restart'] },
]

/** Deletes a row on one replica. All others keep it. */
function dropLegacyRowOnOneReplica(
  context: ScenarioContext,
  deployment: Deployment,
): Promise<void> {
  const { keyspace, table } = LEGACY_TABLE
  return onOneReplicaAlone(context, deployment, async (session) => {
    await session.execute(`DELETE FROM ${keyspace}.${table} WHERE id = 0`, [], {
      consistency: 'ONE',
    })
  })
}

/** Deletes a row on all replicas whose write the legacy cluster had acknowledged. */
async function dropLegacyWrite(context: ScenarioContext): Promise<void> {
  const session = await anySession(context)
  const table = `${LEGACY_TABLE.keyspace}.${ARRIVALS}`
  const once = { consistency: 'ALL' } as const
  const { rows } = await session.execute(`SELECT id FROM ${table} LIMIT 1`, [], once)
  const id = Number(rows[0]?.['id'])
  if (!Number.isInteger(id)) throw new InconclusiveError(`There is no row in ${table}.`)
  await session.execute(`DELETE FROM ${table} WHERE id = ${id}`, [], once)
}

/** Makes a second volume from the first snapshot, and uses it instead of the first copy. */
async function copyOnceMore(ec2: Ec2, copies: Copies): Promise<Copies> {
  const { plan, volumeIds } = copies
  const [first = '', ...others] = volumeIds
  const [node] = plan.nodes
  const [copy] = await ec2.listVolumes([first])
  if (!node || !copy?.SnapshotId) throw new InconclusiveError('There is no copy to make again.')
  const what = {
    zone: node.zone,
    snapshotId: copy.SnapshotId,
    token: plan.token,
    eksCluster: plan.eksCluster,
  }
  return { ...copies, volumeIds: [await makeVolume(ec2, what), ...others] }
}

/** Deletes a row from all legacy replicas. */
async function dropSourceRow(legacy: LegacySource): Promise<void> {
  const [first] = legacy.machines
  if (!first) return
  await using session = await legacy.session(first)
  const { keyspace, table } = LEGACY_TABLE
  await session.execute(`DELETE FROM ${keyspace}.${table} WHERE id = 0`, [], { consistency: 'ALL' })
}

/** Writes a file next to the data of a legacy machine. */
async function writeToSource({ shell, machines }: LegacySource): Promise<void> {
  const [first] = machines
  if (first) await runOn(shell, first, `echo by mistake > ${LEGACY_DATA}/written && sync`)
}

const WAYS: readonly string[] = Object.keys(LOADING_WAYS)
const isWay = (text: string): text is LoadingWay => WAYS.includes(text)

/** Deletes a row on every replica, in all keyspaces that were loaded until now. */
async function dropLoadedRow(context: ScenarioContext, deployment: Deployment): Promise<void> {
  const session = await openSession(context, deployment, deployment.podName(0))
  const { rows } = await session.execute('SELECT keyspace_name FROM system_schema.keyspaces', [], {
    consistency: 'ONE',
  })
  const there = new Set(rows.map((row) => String(row['keyspace_name'])))
  for (const keyspace of WAYS.filter(isWay).map(keyspaceOf)) {
    if (!there.has(keyspace)) continue
    await session.execute(`DELETE FROM ${keyspace}.${LEGACY_TABLE.table} WHERE id = 0`, [], {
      consistency: 'ALL',
    })
  }
}
