import type { V1Pod } from '@kubernetes/client-node'
import { selectorText } from '../../cluster/manifests/workload/selectors.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { Part } from '../topology/parts.ts'
import type { ClusterView } from '../topology/read-cluster.ts'
import { podsIn } from './candidates.ts'

type Labels = Readonly<Record<string, string>>

/** Labels that a failover, a restart or another node may change. */
const CHANGING_KEY =
  /hash|revision|generation|version|chart|checksum|state|status|ready|health|seed|primary|master|leader|topology\./i
const CHANGING_VALUE =
  /^(primary|master|leader|promoted|replica|secondary|slave|standby|follower|true|false)$/i

const POD_NAME = 'statefulset.kubernetes.io/pod-name'

/**
 * A selector for exactly the pods of these workloads, which also holds after a failover.
 *
 * @throws PreflightError if no labels set them apart
 */
export function stableSelector(
  parts: readonly Part[],
  view: ClusterView,
): { readonly labels: Labels; readonly text: string } {
  const own = podsIn(parts)
  const namespace = parts[0]?.shared.namespace
  const sets = parts.map(({ kind, name }) =>
    view.sets.find(({ metadata }) => kind === 'StatefulSet' && metadata?.name === name),
  )
  // A pod that lost a label of its StatefulSet's selector would lose its owner, so these stay.
  const labels = common(
    parts.flatMap(
      (part, at) => sets[at]?.spec?.selector?.matchLabels ?? podsIn([part]).map(lasting),
    ),
  )
  const strangers = view.pods.filter(
    (pod) =>
      pod.metadata?.namespace === namespace &&
      !own.includes(pod) &&
      isLasting(pod) &&
      Object.entries(labels).every(([key, value]) => pod.metadata?.labels?.[key] === value),
  )
  const text = selectorText(labels)
  if (text !== '' && strangers.length === 0) return { labels, text }
  if (sets.every(Boolean)) {
    const names = parts.flatMap(({ members }) => members.map(({ name }) => name))
    return { labels, text: [text, `${POD_NAME} in (${names.join()})`].filter(Boolean).join() }
  }
  const keys = strangers.map((pod) =>
    Object.keys(lasting(pod)).find((key) => !own.some((one) => key in lasting(one))),
  )
  if (text !== '' && keys.every(Boolean)) {
    return { labels, text: [text, ...new Set(keys.map((key) => `!${key}`))].join() }
  }
  throw new PreflightError(
    `No label sets the pods of ${parts.map(({ name }) => name).join(', ')} apart from the others in namespace ${namespace}.`,
    { hint: 'Give them a label of their own.' },
  )
}

function isLasting({ metadata, spec, status }: V1Pod): boolean {
  const hasEnded = status?.phase === 'Failed' || status?.phase === 'Succeeded'
  return (spec?.restartPolicy ?? 'Always') === 'Always' && !hasEnded && !metadata?.deletionTimestamp
}

function lasting({ metadata }: V1Pod): Labels {
  return Object.fromEntries(
    Object.entries(metadata?.labels ?? {}).filter(
      ([key, value]) =>
        !CHANGING_KEY.test(key) && !CHANGING_VALUE.test(value) && value !== metadata?.name,
    ),
  )
}

function common([first = {}, ...others]: readonly Labels[]): Labels {
  return Object.fromEntries(
    Object.entries(first).filter(([key, value]) => others.every((other) => other[key] === value)),
  )
}
