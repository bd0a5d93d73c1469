import { bestSource } from '../../base/model/fact.ts'
import { parseYaml } from '../../discovery/server-config/formats.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'
import type { System } from '../../discovery/topology/system.ts'
import { CONSUL_PITFALLS } from './pitfalls.ts'

const CONSUL: Dialect = {
  files: /\.json$|^CONSUL_LOCAL_CONFIG$/,
  parse: parseYaml,
  programs: /^(consul|agent)$/,
  variables: /^CONSUL_/,
}

export const consulSystem: System = {
  name: 'consul',
  title: 'Consul',
  pitfalls: CONSUL_PITFALLS,
  products: [{ title: 'Consul', image: /^consul$/, isAuxiliary: true }],
  modes: [
    {
      decides: 'majority',
      mayBeJoinedByHand: true,
      joinedBy: (config) =>
        bestSource(
          config.settings(CONSUL).matching(/^(retry\.|start\.)?join(\.address)?$/),
          config.mentions(/join/i),
        ),
    },
  ],
}
