import {
  type Connection,
  type ConnectOptions,
  type Driver,
  type StorageReport,
} from '../../../traffic/driver/index.ts'
import { readPersistence, setting } from '../../valkey/driver/persistence.ts'
import { isLoginError, isReply, type Session } from '../../valkey/driver/session.ts'
import { addMember, listMembers, waitForReplicas } from '../../valkey/driver/sorted-set.ts'
import { TURN_ON } from '../../valkey/losses.ts'
import type { Details, Options } from '../shards.ts'
import { keyInSlot, slotOfSet, TEST_SLOTS } from '../slots.ts'
import { connect } from './connect.ts'
import { NotSentError, Router } from './router.ts'
import { clusterStatus } from './status.ts'

const REFUSALS =
  /^(CLUSTERDOWN|MOVED|ASK|TRYAGAIN|READONLY|NOREPLICAS|LOADING|MASTERDOWN|MISCONF|OOM) /

const driver: Driver<Options, Details> = {
  shared: true,
  open: async (to) =>
    to.role === 'member' ? memberOf(await connect(to)) : clientOf(await Router.open(to), to),
  async inspect(to) {
    const session = await connect(to)
    return readStorage(session).finally(session.close)
  },
  isRefusal: (error) => error instanceof NotSentError || isReply(error, REFUSALS),
  isLoginError,
}
export default driver

function clientOf(router: Router, to: ConnectOptions<Options>): Connection<Details> {
  const keyOf = (slot: number): string => keyInSlot(to.dataName, slot)
  return {
    setUp: () => Promise.resolve(),
    async tearDown() {
      for (const slot of TEST_SLOTS) await router.run(slot, ({ send }) => send('DEL', keyOf(slot)))
    },
    add(set, id) {
      const slot = slotOfSet(set)
      return router.run(slot, async (session, server) => {
        await addMember(session, keyOf(slot), set, id)
        await waitForReplicas(session, to)
        return { server }
      })
    },
    list(set) {
      const slot = slotOfSet(set)
      return router.run(slot, (session) => listMembers(session, keyOf(slot), set))
    },
    close: () => router.close(),
  }
}

function memberOf(session: Session): Connection<Details> {
  return {
    status: () => clusterStatus(session),
    setUp: onlyStatus,
    tearDown: onlyStatus,
    add: onlyStatus,
    list: onlyStatus,
    close: session.close,
  }
}

function onlyStatus(): Promise<never> {
  return Promise.reject(new Error('One member of a cluster only gives its status.'))
}

async function readStorage(session: Session): Promise<StorageReport> {
  const { directories, losses, details } = await readPersistence(session)
  // A server that loses this file returns as a stranger, and its data doesn't count.
  const nodesFile = await setting(session, 'cluster-config-file')
  const nodesDirectory = /^(\/.*)\/[^/]+$/.exec(nodesFile ?? '')?.[1] ?? []
  const oldSnapshot = {
    id: 'old-snapshot',
    text: 'Only snapshots keep its data, and a cluster promotes no replica without most of its primaries. A primary then returns with its last snapshot, and its replicas drop all later writes.',
    fix: TURN_ON,
  }
  return {
    ...(directories && { directories: [...new Set(directories.concat(nodesDirectory))] }),
    losses: details?.hasOnlySnapshots ? [oldSnapshot] : losses,
  }
}
