import { setTimeout as sleep } from 'node:timers/promises'
import type { V1Node, V1Taint } from '@kubernetes/client-node'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { messageOf } from '../../../base/std/message-of.ts'
import { pollOrLast } from '../../../base/std/poll.ts'
import { ApiError } from '../../../cluster/kube/client/transient.ts'
import { changeTaints } from '../../../cluster/kube/node-state.ts'
import { copyIn } from '../../../cluster/manifests/copy-record.ts'
import { fitsCopy } from '../../../discovery/lab-shape/of-copy.ts'
import { fileStem } from '../../project/collect.ts'
import { readManifests } from '../../project/manifests.ts'
import type { Run } from '../../run/run.ts'
import { takeBack } from '../../undo/undo.ts'
import { setupOf } from '../deployment/read-setup.ts'
import { DNS_NAMESPACE, replaceDns, wantedDns } from './move-dns.ts'
import { placeWaitingPods } from './place-pods.ts'
import { Seats } from './seats.ts'
import { NOT_JOINED, START_OF_COPY_TAINT } from '../../../base/model/copy.ts'
import { NotReplicatedError } from '../../../base/model/no-replication.ts'
import { OPERATOR_LABEL } from '../../../base/model/operator-label.ts'
import { BESIDE_OPERATOR } from '../../../discovery/copy/operator.ts'

const INTERVAL_MS = 500

/**
 * Calls `deploy`. If the manifests are a copy, its pods and DNS start in the zones of their originals.
 * A taint holds the scheduler back meanwhile, and this code binds the pods. No template changes, so
 * the scheduler later treats each pod as it would treat the original.
 *
 * @throws InconclusiveError if a pod did not start in its zone
 */
export async function startAsOriginal<T>(
  run: Run,
  file: string,
  deploy: () => Promise<T>,
): Promise<T> {
  const path = run.options.manifests[setupOf(file)]
  const copy = path === undefined ? undefined : copyIn(await readManifests(path))
  if (!copy) return deploy()
  const scenario = fileStem(file)
  const { items: nodes } = await run.cluster.core.listNode()
  if (!fitsCopy(nodes, copy)) {
    throw new InconclusiveError(
      `The lab that is up has other zones or node labels than the cluster of ${copy.database}.`,
      {
        hint: 'Take it down, so that the run boots its own: npx zonefall lab down',
      },
    )
  }
  if (copy.hasLoneOperator) await refuseStandbys(run)
  const dns = await wantedDns(run, copy.dns, nodes)
  const seats = new Map([
    [DNS_NAMESPACE, new Seats(dns ? [dns] : [], nodes)],
    [run.target.namespace, new Seats(copy.workloads, nodes)],
  ])
  const taint = { key: START_OF_COPY_TAINT, value: run.id, effect: 'NoSchedule' }
  const taints = await taintAll(run, nodes, taint, scenario)
  const done = new AbortController()
  // After an error, the scheduler takes over, so that `deploy` doesn't wait in vain.
  const placing = (async () => {
    try {
      await keepPlacing(run, seats, taint, done.signal)
    } finally {
      await takeBack(run, taints)
    }
  })()
  const deploying = (async () => {
    if (dns) await replaceDns(run, dns, scenario)
    const deployed = await deploy()
    await checkSeats(run, seats)
    return deployed
  })().finally(() => done.abort())
  const [placed] = await Promise.allSettled([placing, deploying])
  if (placed.status === 'rejected') throw notAsOriginal(messageOf(placed.reason))
  return deploying.catch((error: unknown) => {
    if (!(error instanceof NotReplicatedError)) throw error
    throw new InconclusiveError(NOT_JOINED, { cause: error })
  })
}

async function refuseStandbys({ cluster, target }: Run): Promise<void> {
  const { items } = await cluster.apps.listDeploymentForAllNamespaces()
  const spread = items
    .filter(({ spec }) => spec?.template.metadata?.labels?.[OPERATOR_LABEL] === target.namespace)
    .find(
      ({ metadata, spec }) =>
        (spec?.replicas ?? 1) > 1 && !BESIDE_OPERATOR.test(metadata?.name ?? ''),
    )
  if (!spread) return
  throw new InconclusiveError(
    `The original's operator runs in only one zone, but ${spread.metadata?.name} has several pods on the lab.`,
    {
      hint: 'Give --operator manifests or values with one replica.',
    },
  )
}

async function taintAll(
  { cluster, journal }: Run,
  nodes: readonly V1Node[],
  taint: Pick<V1Taint, 'key' | 'value' | 'effect'>,
  scenario: string,
): Promise<string[]> {
  const changes: string[] = []
  for (const node of nodes.flatMap(({ metadata }) => metadata?.name ?? [])) {
    const undo = { kind: 'remove-taint', node, ...taint } as const
    const { id } = await journal.change(
      { scope: 'file', scenario, action: `taint node ${node} ${taint.key}`, undo },
      () =>
        changeTaints(cluster, node, (others) => [
          ...others.filter(({ key }) => key !== taint.key),
          taint,
        ]),
    )
    changes.push(id)
  }
  return changes
}

async function keepPlacing(
  { cluster }: Run,
  seats: ReadonlyMap<string, Seats>,
  taint: V1Taint,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    await placeWaitingPods(cluster, seats, taint).catch((error: unknown) => {
      if (!(error instanceof ApiError && error.isMomentary)) throw error
    })
    await sleep(INTERVAL_MS)
  }
}

async function checkSeats({ cluster }: Run, seats: ReadonlyMap<string, Seats>): Promise<void> {
  for (const [namespace, own] of seats) {
    const empty = await pollOrLast(
      { what: "the pods in their originals' zones", budget: 'podRecreated', intervalMs: 1000 },
      async () => own.empty((await cluster.core.listNamespacedPod({ namespace })).items),
      ({ length }) => length === 0,
    )
    if (empty.length > 0) throw notAsOriginal(empty.join(' '))
  }
}

function notAsOriginal(why: string): InconclusiveError {
  return new InconclusiveError(`The copy did not start in the zones of the original. ${why}`, {
    hint: 'plan --copy-of NAME --save DIR writes the copy, with the zone of each pod in the ConfigMap zonefall-copy.',
  })
}
