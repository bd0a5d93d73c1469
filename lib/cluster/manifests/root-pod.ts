import type { V1Container, V1Pod } from '@kubernetes/client-node'
import type { PullRules } from '../../base/model/target.ts'
import type { Cluster } from '../kube/client/cluster.ts'
import { withPulls } from './transform/pulls.ts'
import { ApiError } from '../kube/client/transient.ts'

/** A public image with Node 24 and a shell. */
export const NODE_IMAGE = 'docker.io/library/node:24-bookworm-slim'

/** A pod that is root on its node. It sees all processes there, and uses the node's network. */
export function rootPod(
  metadata: NonNullable<V1Pod['metadata']>,
  container: Partial<V1Container>,
  { nodeName, pulls = {} }: { readonly nodeName?: string; readonly pulls?: PullRules } = {},
): V1Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata,
    spec: withPulls(
      {
        ...(nodeName === undefined ? {} : { nodeName }),
        hostPID: true,
        hostNetwork: true,
        // By its token the pod finds out that it was deleted. A ServiceAccount may turn that off.
        automountServiceAccountToken: true,
        restartPolicy: 'Never',
        tolerations: [{ operator: 'Exists' }],
        containers: [
          {
            name: 'root',
            image: NODE_IMAGE,
            imagePullPolicy: 'IfNotPresent',
            securityContext: { privileged: true, runAsUser: 0 },
            ...container,
          },
        ],
      },
      pulls,
    ),
  }
}

/**
 * The messages with which Pod Security, webhooks, policies and OpenShift refuse a pod because of
 * its privileges. An API server without `--allow-privileged` says "Forbidden".
 */
const REFUSED =
  /violates PodSecurity .*|(?:admission webhook|ValidatingAdmissionPolicy) .*|unable to validate .*|\S+privileged: Forbidden: .*/

/**
 * Asks the API server whether a namespace accepts such pods. The dry run creates nothing.
 *
 * @param namespace if the run has not made it yet, another namespace without its own rules is used
 *   instead
 * @returns the reason for a refusal, as the end of a sentence
 */
export async function whyNoRootPods(
  { core }: Pick<Cluster, 'core'>,
  namespace: string,
): Promise<string | undefined> {
  const body = rootPod({ name: 'zonefall-may-it' }, {})
  for (const asked of namespace.startsWith('<') ? ['zonefall', 'default'] : [namespace]) {
    try {
      await core.createNamespacedPod({ namespace: asked, body, dryRun: 'All' })
      return undefined
    } catch (error) {
      if (!(error instanceof ApiError) || error.status === undefined) throw error
      const [why] = REFUSED.exec(error.said) ?? []
      if (why !== undefined) return `namespace ${asked} takes no privileged pods: ${why}`
      if (error.status !== 404) return undefined
    }
  }
  return undefined
}
