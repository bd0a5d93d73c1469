import type { ManifestObject } from '../manifest-object.ts'
import { isCloudNativePgCluster } from '../transform/transforms.ts'
import { withoutLiveData } from './live-data.ts'
import { narrowEgress } from './narrow-egress.ts'

/** Manifests, and a sentence for each change that was made to them. */
export interface Adapted {
  readonly objects: readonly ManifestObject[]
  readonly changes: readonly string[]
}

/** What a test does without. The patterns match `KIND.GROUP NAME`. */
const LEFT_OUT: readonly (readonly [why: string, RegExp])[] = [
  [
    'a test needs no monitoring',
    /^\w+\.((az)?monitoring\.coreos\.com|monitoring\.googleapis\.com|operator\.victoriametrics\.com|grafana\.integreatly\.org) /,
  ],
  [
    'a test must not touch your backups',
    /^\w*(Backup|Restore)\w*\.|^\w+\.(barmancloud\.cnpg\.io|velero\.io|k8up\.io|volsync\.backube) |^CronJob\.batch .*(backup|dump|snapshot)/,
  ],
  ['a test must not follow another database', /^Subscription\.postgresql\.cnpg\.io /],
  [
    'it could lift the isolation of the test',
    /^\w*NetworkPolicy\.(cilium\.io|(crd\.)?projectcalico\.org) /,
  ],
]

/** Cuts the ties of manifests to the live system: its monitoring, its backups and its servers. */
export function adaptForTest(all: readonly ManifestObject[]): Adapted {
  const byReason = Map.groupBy(all, ({ object: { kind, apiVersion = '', metadata } }) => {
    const name = `${kind}.${apiVersion.split('/')[0]} ${metadata.name}`
    return LEFT_OUT.find(([, pattern]) => pattern.test(name))?.[0]
  })
  const changes = [...byReason].flatMap(([why, objects]) =>
    why === undefined ? [] : `Left out, because ${why}: ${objects.map(nameOf).join(', ')}.`,
  )
  const objects = structuredClone(byReason.get(undefined) ?? [])
  for (const one of objects) {
    const { object } = one
    const made = [
      ...(isCloudNativePgCluster(object) ? withoutLiveData(object) : []),
      ...(object.kind === 'NetworkPolicy' ? narrowEgress(object, objects) : []),
    ]
    changes.push(...made.map((text) => `${nameOf(one)} ${text}`))
  }
  return { objects, changes }
}

function nameOf({ object }: ManifestObject): string {
  return `${object.kind} ${object.metadata.name}`
}
