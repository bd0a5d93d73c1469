import type { V1Pod } from '@kubernetes/client-node'
import { type NeighbourFacts, neighboursIn } from '../neighbours/neighbour.ts'
import type { Neighbourhood } from '../neighbours/read-neighbours.ts'
import { node } from './outage-facts.ts'

export const NOW = Date.UTC(2026, 0, 1)

interface PodShape {
  /** Its controller's kind and name. */
  readonly of?: readonly [string, string]
  /** For how long it has not been Ready. */
  readonly awayS?: number
  readonly claim?: string
  readonly image?: string
  readonly labels?: Record<string, string>
  /** For how long its container's last run lasted, and its present one. */
  readonly runsS?: readonly [number, number]
  readonly reason?: string
}

const ago = (seconds: number): Date => new Date(NOW - seconds * 1000)

/** A pod in the namespace `shop`. Without a zone, it has no node. */
export function podIn(zone: string | undefined, name: string, shape: PodShape = {}): V1Pod {
  const { of, awayS, claim, image = 'db:1', labels = {}, runsS, reason = 'Error' } = shape
  const ready = {
    type: 'Ready',
    status: awayS === undefined ? 'True' : 'False',
    lastTransitionTime: ago(awayS ?? 0),
  }
  const status = { name: 'c', image, imageID: '', ready: true, restartCount: 3 }
  const runs = runsS && {
    state: { running: { startedAt: ago(runsS[1]) } },
    lastState: {
      terminated: { exitCode: 1, reason, startedAt: ago(900 + runsS[0]), finishedAt: ago(900) },
    },
  }
  return {
    metadata: {
      namespace: 'shop',
      name,
      labels,
      ownerReferences: of
        ? [{ apiVersion: 'v1', kind: of[0], name: of[1], uid: of[1], controller: true }]
        : [],
    },
    spec: {
      ...(zone !== undefined && { nodeName: `${zone}1` }),
      containers: [{ name: 'c', image }],
      volumes: claim ? [{ name: 'data', persistentVolumeClaim: { claimName: claim } }] : [],
    },
    status: { conditions: [ready], containerStatuses: [{ ...status, ...runs }] },
  }
}

/** One pod of a StatefulSet in each of the zones a, b and c. */
export function statefulSet(
  name: string,
  shapes: Readonly<Record<string, PodShape>> = {},
): V1Pod[] {
  return ['a', 'b', 'c'].map((zone, at) =>
    podIn(zone, `${name}-${at}`, {
      of: ['StatefulSet', name],
      claim: `data-${name}-${at}`,
      ...shapes[zone],
    }),
  )
}

export function neighbourhood(
  pods: readonly V1Pod[],
  given: Partial<NeighbourFacts> & { readonly idleClaims?: readonly string[] } = {},
): Neighbourhood {
  const nodes = [node('a1'), node('b1'), node('c1')]
  return {
    neighbours: neighboursIn({ pods, nodes, volumes: [], controllers: [], ...given }),
    idleClaims: new Set(given.idleClaims),
  }
}
