import type { TargetDescription } from '../../../base/model/target.ts'

/** An EKS cluster without any properties except those that a test gives it. */
export function targetLike(said: Partial<TargetDescription>): TargetDescription {
  return {
    kind: 'eks',
    kubeconfig: '',
    context: 'staging',
    namespace: '<run>',
    zones: [],
    capabilities: [],
    images: [],
    differences: [],
    kubernetesVersion: '',
    ...said,
  }
}
