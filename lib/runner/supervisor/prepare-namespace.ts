import type { V1NetworkPolicy } from '@kubernetes/client-node'
import { applyObjects } from '../../cluster/manifests/apply.ts'
import { orAbsent } from '../../cluster/kube/client/cluster.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { PreflightError } from '../../base/model/errors.ts'
import {
  ALLOW_POLICY,
  DATABASE_ROLE,
  ISOLATION_PROBE,
  ROLE_LABEL,
  RUN_LABEL,
} from '../../base/model/run-label.ts'
import { copiesOf } from '../preflight/secrets/find-secrets.ts'
import { chosenOperator } from '../project/chosen-operators.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import type { Run } from '../run/run.ts'
import { shellWord } from '../../base/std/shell-word.ts'

/**
 * Adds two objects to a new namespace of a run on a shared cluster. The first is a NetworkPolicy
 * that allows traffic: many clusters put a policy that forbids it into every new namespace, and the
 * union of all policies applies. The second is the Secret for pulling images.
 *
 * @throws PreflightError if the Secret doesn't exist
 */
export async function prepareNamespace(run: Run, namespace: string): Promise<void> {
  if (run.target.kind === 'lab') return
  const hasOperator = (await chosenOperator(run.selected, run.options.manifests)) !== undefined
  const policy = { object: allowPolicy(run.id, namespace, hasOperator), origin: 'zonefall' }
  const { pullSecret } = run.target.pulls ?? {}
  const secrets = pullSecret === undefined ? [] : await pullSecretFor(run, pullSecret)
  await applyObjects(run.cluster, run.journal, [policy, ...secrets], {
    namespace,
    scope: 'file',
    scenario: 'run',
  })
}

/**
 * Checks a namespace that existed before. The run doesn't change it.
 *
 * @throws PreflightError if the Secret for pulling images is not in it
 */
export async function needPullSecret(
  { cluster, target }: Pick<Run, 'cluster' | 'target'>,
  namespace: string,
): Promise<void> {
  const { pullSecret: name } = target.pulls ?? {}
  if (name === undefined) return
  if (await orAbsent(cluster.core.readNamespacedSecret({ name, namespace }))) return
  throw new PreflightError(
    `The Secret ${name} for pulling images is not in namespace ${namespace}.`,
    {
      hint: `kubectl -n ${namespace} create secret docker-registry ${name} --docker-server=… --docker-username=… --docker-password=…`,
    },
  )
}

export function allowPolicy(
  runId: string,
  namespace: string,
  hasOperator: boolean,
): V1NetworkPolicy & { metadata: { name: string } } {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: ALLOW_POLICY, namespace, labels: { [RUN_LABEL]: runId } },
    spec: {
      // This policy would add to the database pods' rights, and they have a stricter one. So does the probe that stands for them.
      podSelector: {
        matchExpressions: [
          { key: ROLE_LABEL, operator: 'NotIn', values: [DATABASE_ROLE, ISOLATION_PROBE] },
          ...(hasOperator ? [{ key: RUN_LABEL, operator: 'Exists' }] : []),
        ],
      },
      policyTypes: ['Ingress', 'Egress'],
      ingress: [{}],
      egress: [{}],
    },
  }
}

async function pullSecretFor({ cluster, id }: Run, name: string): Promise<ManifestObject[]> {
  const { namespace } = CONSENT
  const found = await orAbsent(cluster.core.readNamespacedSecret({ name, namespace }))
  if (found) return copiesOf([Object.assign({}, found, { kind: 'Secret' } as const)], id)
  throw new PreflightError(
    `The Secret ${name} for pulling images is not in namespace ${namespace}, from which a run copies it.`,
    {
      hint: `kubectl --context ${shellWord(cluster.context)} -n ${namespace} create secret docker-registry ${name} --docker-server=… --docker-username=… --docker-password=…`,
    },
  )
}

/**
 * Creates the run's namespace if it doesn't exist, with the run's label and an undo in the journal.
 * An existing namespace is used unchanged, and stays.
 */
export async function ensureNamespace(run: Run, name: string): Promise<void> {
  if (await orAbsent(run.cluster.core.readNamespace({ name }))) {
    await needPullSecret(run, name)
    return
  }
  await run.journal.change(
    {
      scenario: 'run',
      scope: 'file',
      action: `create namespace ${name}`,
      undo: {
        kind: 'delete-object',
        apiVersion: 'v1',
        objectKind: 'Namespace',
        name,
        awaitGone: true,
      },
    },
    () =>
      run.cluster.core.createNamespace({
        body: { metadata: { name, labels: { [RUN_LABEL]: run.id } } },
      }),
  )
  await prepareNamespace(run, name)
}
