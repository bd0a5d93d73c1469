import type { MemberStatus } from '../../../traffic/driver/index.ts'
import type { Details } from '../review.ts'
import { info, type Session } from './session.ts'

export async function serverStatus(session: Session): Promise<MemberStatus<Details>> {
  const fields = await info(session, 'server', 'replication', 'persistence')
  const isPrimary = fields.get('role') === 'master'
  const isLinked = isPrimary || fields.get('master_link_status') === 'up'
  return {
    isPrimary,
    isNeverPrimary: fields.get('slave_priority') === '0',
    problems: [
      ...(fields.get('loading') === '1' ? ['It is loading its data.'] : []),
      ...(isLinked ? [] : [`Its link to ${fields.get('master_host')} is down.`]),
    ],
    details: {
      runId: fields.get('run_id') ?? '',
      replicationId: fields.get('master_replid') ?? '',
      limitsLoss: fields.has('min_slaves_good_slaves'),
    },
  }
}
