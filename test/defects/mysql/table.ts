import { hangTheOthers } from '../pods.ts'
import { emptyVolume } from '../volumes.ts'
import {
  commitUnprotected,
  dropAcknowledgedRow,
  dropRowsOnReplica,
  hideErrantTransactions,
  inOneZone,
  inSettings,
  letReplicaTakeWrites,
  moveUnbooked,
  serveUnready,
  waitShortly,
} from './replication.ts'
import type { Defect, DefectRun } from '../defect.ts'

/** Defects for the scenarios of MySQL. */
export const MYSQL_DEFECTS: readonly Defect[] = [
  {
    name: 'both-in-one-zone',
    defect: 'The primary and its replica are in the same zone.',
    seams: { manifests: inOneZone },
    isDeployed: true,
    red: {
      id: 'mysql/tutorial/placement',
      errorClass: 'PlacementError',
      reason: /^The pods are in one zone: /,
    },
  },
  {
    name: 'replica-takes-writes',
    defect: 'The replica takes writes, which nobody else gets.',
    seams: { beforeReplicaReads: letReplicaTakeWrites },
    red: {
      id: 'mysql/tutorial/services',
      errorClass: 'AvailabilityError',
      reason: /^mysql-1 took a write/,
    },
  },
  {
    name: 'unready-served',
    defect: 'The Service that is read through leads to servers that are not ready, too.',
    seams: { manifests: serveUnready },
    isDeployed: true,
    red: {
      id: 'mysql/tutorial/readiness',
      errorClass: 'AvailabilityError',
      reason: /^Of 40 connections 100 served \d+, 101 served \d+/,
    },
  },
  {
    name: 'rows-dropped-on-replica',
    defect: 'The replica has lost what the primary acknowledged, and goes on replicating.',
    seams: { beforeReplicaReads: dropRowsOnReplica },
    red: {
      id: 'mysql/tutorial/replica-deleted',
      errorClass: 'DataLossError',
      reason: /On mysql-1 the row .*hello/,
    },
  },
  {
    name: 'third-without-rows',
    defect: 'The third server follows, and has not the rows from before.',
    seams: { beforeReplicaReads: dropRowsOnReplica },
    red: {
      id: 'mysql/tutorial/third-server',
      errorClass: 'DataLossError',
      reason: /On mysql-2 the row .*hello/,
    },
  },
  {
    name: 'primary-emptied',
    defect: 'The primary’s volume comes back without what was on it.',
    seams: { whileClosed: emptyVolume },
    red: {
      id: 'mysql/tutorial/primary-zone',
      errorClass: 'IdentityError',
      reason: /mysql-0 was host .*another/,
    },
  },
  {
    name: 'primary-hangs-with-replica',
    defect: 'While the replica is deleted the primary hangs for longer than clients may wait.',
    seams: { fault: hangTheOthers },
    red: {
      id: 'mysql/clients/replica-deleted',
      errorClass: 'AvailabilityError',
      reason: /^\w+ stopped for (up to )?[\d.]+ s in .*\(limit: /,
    },
  },
  {
    name: 'money-moved-unbooked',
    defect: 'Money is moved between two accounts that no transfer moved; the total stays the same.',
    seams: { beforeLastReads: moveUnbooked },
    red: {
      id: 'mysql/clients/primary-killed',
      errorClass: 'DataLossError',
      reason: /^\d+ of \d+ snapshots had a balance that differs from its ledger: /,
    },
  },
  {
    name: 'acknowledged-row-dropped',
    defect: 'A row that was acknowledged to a client is gone.',
    seams: { beforeLastReads: dropAcknowledgedRow },
    red: {
      id: 'mysql/zone-outage/primary',
      errorClass: 'DataLossError',
      reason: /1 of \d+ acknowledged writes was lost/,
    },
  },
  {
    name: 'primary-hangs-too',
    defect: 'With the replica’s zone the primary hangs for longer than clients may wait.',
    seams: { fault: hangTheOthers },
    red: {
      id: 'mysql/zone-outage/replica',
      errorClass: 'AvailabilityError',
      reason: /^\w+ stopped for (up to )?[\d.]+ s in .*\(limit: /,
    },
  },
  {
    name: 'lag-without-effect',
    defect: 'The replica is said to receive nothing, and receives all.',
    seams: { holdBack: () => Promise.resolve() },
    red: {
      id: 'mysql/volume-loss/promotion',
      errorClass: 'InconclusiveError',
      reason: /has all 20 rows, so nothing was kept from it/,
    },
  },
  {
    name: 'commits-unprotected',
    defect: 'The replica stops acknowledging before the volume is lost, and commits go on.',
    seams: { fault: (context, _plan, inject) => commitUnprotected(context, inject) },
    red: {
      id: 'mysql-semisync/volume-loss/promotion',
      errorClass: 'DataLossError',
      reason: /^Commits were acknowledged that no replica had, in [1-9]\d* groups?\./,
    },
  },
  {
    name: 'wait-too-short',
    defect: 'Commits give their replica up after a second, not after ten.',
    seams: { fault: (context, _plan, inject) => waitShortly(context, inject) },
    red: {
      id: 'mysql-semisync/zone-outage/replica',
      errorClass: 'AvailabilityError',
      reason: /longest time without an acknowledgement in zone .* was \d+ ms, not 8000 to 16000/,
    },
  },
  {
    name: 'errant-transactions-hidden',
    defect:
      'The promoted server hides the old primary’s transaction behind an empty one of its name.',
    seams: { beforeReplicaReads: hideErrantTransactions },
    red: {
      id: 'mysql-semisync/zone-outage/old-primary',
      errorClass: 'IdentityError',
      reason: /mysql-0 has 0 transactions that mysql-1 has not, not 1/,
    },
  },
  {
    name: 'nobody-starts-a-group',
    defect: "After all servers were down, nobody starts a new group. This is MySQL's default.",
    seams: {
      manifests: (objects) => inSettings(objects, 'if [ $has_all = 1 ]', 'if false'),
    },
    isDeployed: true,
    red: {
      id: 'mysql-group/restart/all-pods',
      errorClass: 'AvailabilityError',
      reason: /^Pod mysql-0 was placed on .* but did not get ready/,
    },
  },
]

/**
 * The runs of these defects. A defect that would disturb later scenarios of its file has its own
 * run.
 */
export const MYSQL_RUNS: readonly DefectRun[] = [
  {
    suite: 'long',
    defects: ['both-in-one-zone', 'replica-takes-writes'],
    run: ['mysql/tutorial/placement', 'mysql/tutorial/services'],
  },
  { suite: 'long', defects: ['unready-served'], run: ['mysql/tutorial/readiness'] },
  {
    suite: 'long',
    defects: ['rows-dropped-on-replica', 'third-without-rows', 'primary-emptied'],
    run: [
      'mysql/tutorial/replica-deleted',
      'mysql/tutorial/third-server',
      'mysql/tutorial/primary-zone',
    ],
  },
  {
    suite: 'long',
    defects: ['primary-hangs-with-replica', 'money-moved-unbooked'],
    run: ['mysql/clients/replica-deleted', 'mysql/clients/primary-killed'],
    holdSeconds: 5,
  },
  {
    suite: 'long',
    defects: ['acknowledged-row-dropped', 'primary-hangs-too'],
    run: ['mysql/zone-outage/primary', 'mysql/zone-outage/replica'],
    holdSeconds: 5,
  },
  { suite: 'long', defects: ['lag-without-effect'], run: ['mysql/volume-loss/promotion'] },
  {
    suite: 'long',
    defects: ['commits-unprotected'],
    run: ['mysql-semisync/volume-loss/promotion'],
  },
  {
    suite: 'long',
    defects: ['wait-too-short', 'errant-transactions-hidden'],
    run: ['mysql-semisync/zone-outage/replica', 'mysql-semisync/zone-outage/old-primary'],
    holdSeconds: 5,
  },
  { suite: 'long', defects: ['nobody-starts-a-group'], run: ['mysql-group/restart/all-pods'] },
]
