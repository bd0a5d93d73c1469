import type { Mode } from '../../../discovery/topology/system.ts'

/**
 * On Kubernetes, Patroni keeps its dynamic configuration in an annotation of the object SCOPE-config,
 * and prefers it to `bootstrap.dcs` even at the first start. The other annotations are left out,
 * because they say that the database exists already.
 */
export const patroniInCopy: NonNullable<Mode['inCopy']> = ({ pods: [pod], objects }) => {
  const ofPod = pod?.metadata?.labels ?? {}
  const found = objects.flatMap(
    ({ kind = '', metadata: { name, namespace = '', labels = {}, annotations } }) => {
      const config = annotations?.['config']
      const isOwn = Object.entries(labels).some(
        ([key, scope]) => name === `${scope}-config` && ofPod[key] === scope,
      )
      return isOwn && config !== undefined
        ? [
            {
              apiVersion: 'v1',
              kind,
              metadata: { name, namespace, labels, annotations: { config } },
            },
          ]
        : []
    },
  )
  return found.length === 1
    ? { objects: found }
    : { assumes: "nobody has changed Patroni's dynamic configuration by hand" }
}
