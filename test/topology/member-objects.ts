import { ZONE_LABEL } from '../../lib/cluster/kube/volume-affinity.ts'
import { servers } from './small-databases.ts'

/** One StatefulSet with one pod in each of three zones. */
export const inZones = (
  image: string,
  containerOf: (zone: string) => object,
  podOf?: (zone: string) => object,
): ReturnType<typeof servers> =>
  ['a', 'b', 'c'].flatMap((zone, at) =>
    servers(image, containerOf(zone), {
      pod: {
        nodeSelector: { [ZONE_LABEL]: zone },
        topologySpreadConstraints: [],
        ...podOf?.(zone),
      },
    })
      .slice(at === 0 ? 0 : 1)
      .map((one) =>
        one.kind === 'Service'
          ? one
          : Object.assign(one, {
              metadata: { name: `db-${zone}` },
              spec: Object.assign({}, one['spec'], { replicas: 1 }),
            }),
      ),
  )
