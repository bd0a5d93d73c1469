import type { ClusterFacts, Request } from '../facts.ts'
import type { Refusal } from '../../../base/model/refusal.ts'

/** Refuses a cluster without the EBS driver, because no claim would ever be bound. */
export function judgeStorage(
  { eksName = 'NAME' }: Request,
  { csiDrivers, target }: Pick<ClusterFacts, 'csiDrivers' | 'target'>,
): Refusal[] {
  if (target.kind !== 'eks' || csiDrivers.includes('ebs.csi.aws.com')) return []
  return [
    {
      check: 'CSI driver',
      text: `The EBS CSI driver ebs.csi.aws.com is not installed; installed drivers: ${csiDrivers.join(', ') || 'none'}.`,
      todo: `aws eks create-addon --cluster-name ${eksName} --region ${target.aws?.region ?? 'REGION'} --addon-name aws-ebs-csi-driver`,
    },
  ]
}
