import type { V1Node } from '@kubernetes/client-node'
import type { Refusal } from '../base/model/refusal.ts'
import type { Scope } from '../base/model/target.ts'
import { firstFew } from '../base/std/list-of.ts'
import type { Aws } from '../cluster/aws/aws.ts'
import { isAwsError } from '../cluster/aws/ec2.ts'
import { ATTACH_POLICY } from '../cluster/aws/judge-error.ts'
import { isMarked } from '../cluster/kube/cordon.ts'

/** The roles of earlier releases lack the permissions. */
export function deniedShift(action: string): Refusal {
  return {
    check: 'rights',
    text: `The AWS credentials may not call arc-zonal-shift:${action}, which the roles of init --force allow.`,
    todo: ATTACH_POLICY,
  }
}

/** What ARC has against a shift of the cluster. It only reads. */
export async function judgeArc(aws: Aws, clusterArn: string): Promise<Refusal[]> {
  try {
    const active = await (await aws.zonalShifts()).list(clusterArn)
    if (!active) return [notEnabled(clusterArn)]
    // Ours would replace an autoshift, and so send the traffic back into an impaired zone.
    return active.map(({ awayFrom }) => ({
      check: 'other zones',
      text: `The cluster already has a zonal shift, away from ${awayFrom}.`,
      todo: `Wait until it has ended: aws arc-zonal-shift get-managed-resource --resource-identifier ${clusterArn}`,
    }))
  } catch (error) {
    if (!isAwsError(error, 'AccessDeniedException')) throw error
    return [deniedShift('GetManagedResource')]
  }
}

function notEnabled(clusterArn: string): Refusal {
  const [, , , region] = clusterArn.split(':')
  const name = clusterArn.split('/').at(-1)
  return {
    check: 'faults',
    text: `The cluster ${name} allows no zonal shift until its --zonal-shift-config is enabled=true.`,
    todo: `An administrator sets that: aws eks update-cluster-config --region ${region} --name ${name} --zonal-shift-config enabled=true`,
  }
}

/** @param nodes all of a zone, because a shift knows no scope */
export function judgeShiftedCount(
  nodes: readonly unknown[],
  scope: Pick<Scope, 'maxBlastRadius'> | undefined,
): Refusal[] {
  if (!scope || nodes.length <= scope.maxBlastRadius) return []
  return [
    {
      check: 'blast radius',
      text: `A zonal shift would hit all ${nodes.length} nodes of a zone, more than the ${scope.maxBlastRadius} of --max-blast-radius.`,
      todo: `Add --max-blast-radius ${nodes.length} if that is intended.`,
    },
  ]
}

/** At the end of a shift, EKS uncordons all nodes of the zone, whoever has cordoned them. */
export function judgeCordons(nodes: readonly V1Node[]): Refusal[] {
  const names = nodes
    .filter((node) => node.spec?.unschedulable === true && !isMarked(node))
    .flatMap(({ metadata }) => metadata?.name ?? [])
  if (names.length === 0) return []
  return [
    {
      check: 'cordons',
      text: `The end of a zonal shift would uncordon ${firstFew(names, 3)}, which somebody else has cordoned.`,
      todo: 'Wait until kubectl get nodes shows no cordoned node in that zone.',
    },
  ]
}
