import { Aws } from '../../cluster/aws/aws.ts'
import { NEEDED_ACTIONS, type NeededAction } from '../../cluster/aws/needed-actions.ts'
import { type Trial, tryAction } from '../../cluster/aws/try-actions.ts'
import { tryReads } from '../../cluster/aws/try-reads.ts'
import { ATTACH_POLICY } from '../../cluster/aws/judge-error.ts'
import { RUN_LABEL } from '../../base/model/run-label.ts'
import type { AwsAccess } from '../../base/model/target.ts'
import type { Finding } from './finding.ts'

/**
 * Whether the credentials allow what a run does in the account. An action counts as allowed only
 * if AWS has said so.
 *
 * @param instanceIds of nodes that a run may break; dry runs use the first
 */
export async function checkAwsRights(
  access: AwsAccess,
  instanceIds: readonly string[],
  clusterName: string | undefined,
): Promise<Finding[]> {
  const trials = await tryAll(access, instanceIds, clusterName)
  const {
    allowed = [],
    denied = [],
    untried = [],
  } = Object.groupBy(NEEDED_ACTIONS, ({ action }) => trials[action] ?? 'untried')
  const count = `${allowed.length} of ${NEEDED_ACTIONS.length} calls were tried and are allowed`
  return [
    ...denied.map(({ action, purpose }): Finding => ({
      check: 'AWS right',
      state: 'problem',
      text: `may not call ${action}, so a run can't ${purpose}`,
      todo: ATTACH_POLICY,
    })),
    ...(allowed.length === 0 ? [] : [{ check: 'AWS rights', state: 'ok', text: count } as const]),
    ...notChecked(
      'only a run can try them',
      untried.filter(({ check }) => check === 'none'),
    ),
    ...notChecked(
      'there is nothing to try them on, or the call failed',
      untried.filter(({ check }) => check !== 'none'),
    ),
  ]
}

function notChecked(reason: string, actions: readonly NeededAction[]): Finding[] {
  const text = `not checked, because ${reason}: ${actions.map(({ action }) => action).join(', ')}`
  return actions.length === 0 ? [] : [{ check: 'AWS rights', state: 'unknown', text }]
}

async function tryAll(
  access: AwsAccess,
  instanceIds: readonly string[],
  clusterName: string | undefined,
): Promise<Record<string, Trial>> {
  const aws = new Aws(access)
  try {
    const ec2 = await aws.ec2()
    const [instance = {}] = await ec2.listInstances(instanceIds.slice(0, 1)).catch(() => [])
    const on = { ec2, instance, tags: { [RUN_LABEL]: 'doctor' } }
    const trials = await tryReads(aws, access, clusterName)
    for (const { action, check } of NEEDED_ACTIONS) {
      if (check === 'dry-run') trials[action] = await tryAction(action.slice('ec2:'.length), on)
    }
    return trials
  } finally {
    await aws.close()
  }
}
