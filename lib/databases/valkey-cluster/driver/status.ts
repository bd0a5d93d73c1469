import { type MemberStatus, UnsupportedError } from '../../../traffic/driver/index.ts'
import { serverStatus } from '../../valkey/driver/server-status.ts'
import { info, type Session } from '../../valkey/driver/session.ts'
import type { ClusterNode, Details } from '../shards.ts'
import type { SlotRange } from '../slots.ts'

/** What one server says about itself and about the other nodes. */
export async function clusterStatus(session: Session): Promise<MemberStatus<Details>> {
  if ((await info(session, 'cluster')).get('cluster_enabled') !== '1') {
    throw new UnsupportedError(
      "This server doesn't run in cluster mode. Name the other database: --manifests valkey=PATH, or with --existing the setting database: 'valkey'",
    )
  }
  const { problems, details } = await serverStatus(session)
  const isUp = /^cluster_state:ok\b/m.test(await session.send<string>('CLUSTER', 'INFO'))
  const lines = (await session.send<string>('CLUSTER', 'NODES')).trim().split('\n')
  // It has no `isPrimary`, which would stand for the one primary of the whole database.
  return {
    problems: [...problems, ...(isUp ? [] : ['It says that the cluster is down.'])],
    details: { nodes: lines.map((line) => nodeOf(line)), limitsLoss: details?.limitsLoss === true },
  }
}

/** `ID IP:PORT@BUS FLAGS PRIMARY PING PONG EPOCH LINK SLOTS…` */
function nodeOf(line: string): ClusterNode {
  const [id = '', address = '', flags = '', primaryId = '-', ...rest] = line.trim().split(' ')
  const slots = rest.slice(4)
  return {
    id,
    address: address.split('@')[0] ?? '',
    flags: flags.split(','),
    ...(primaryId !== '-' && { primaryId }),
    slots: slots.filter((word) => !word.startsWith('[')).map((word) => rangeOf(word)),
    ...(slots.some((word) => word.startsWith('[')) && { isResharding: true }),
  }
}

function rangeOf(word: string): SlotRange {
  const [first, last = first] = word.split('-')
  return [Number(first), Number(last)]
}
