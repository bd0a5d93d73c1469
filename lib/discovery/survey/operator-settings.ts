import { posix } from 'node:path'
import { NO_VOLUME } from '../../base/model/hazards.ts'
import { textAt } from '../../base/std/fields.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { allHazards } from '../rules/hazards/shown-losses.ts'
import { discover, type DiscoveredDatabase } from '../topology/discover.ts'
import type { Foreseen } from '../topology/foreseen-pods.ts'
import type { Rule } from '../topology/rule.ts'
import { viewOfObjects } from '../topology/view-of-objects.ts'

/** Plain servers with the settings of an operator's object, and the rules that need no more than those. */
export function withSettingsOf(
  object: ManifestObject['object'],
  { operator, product, outlines }: Foreseen,
): { subject: DiscoveredDatabase; applies: (rule: Rule) => boolean }[] {
  const { field = '', path = '', image = product } = operator?.settings ?? {}
  const text = textAt(object, field)
  if (text === undefined) return []
  const { name } = object.metadata
  const volumeMounts = [{ name, mountPath: posix.dirname(path) }]
  const pod = {
    containers: [{ name, image, volumeMounts }],
    volumes: [{ name, configMap: { name } }],
  }
  const spec = { replicas: outlines[0]?.groups[0]?.count ?? 1, template: { spec: pod } }
  const plain = [
    { apiVersion: 'v1', kind: 'ConfigMap', data: { [posix.basename(path)]: text } },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', spec },
  ].map((one) => ({ object: { ...one, metadata: { name } }, origin: field }))
  return discover(viewOfObjects(plain).view).map((subject) => {
    const ids = [...allHazards(), ...(subject.system?.rules ?? [])].map(({ id }) => id)
    return { subject, applies: ({ id }) => id !== NO_VOLUME.id && ids.includes(id) }
  })
}
