import type { V1Pod } from '@kubernetes/client-node'
import { z } from 'zod'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { isCertain } from '../../../base/model/fact.ts'
import type { Hazard } from '../../../base/model/hazards.ts'
import type { Configuration } from '../../../discovery/server-config/configuration.ts'
import type { Layout } from '../../../discovery/topology/layout.ts'
import type { ShownLoss } from '../../../discovery/topology/storage.ts'
import { PATRONI } from './mode.ts'
import { readConfiguration, runsPatroni } from './read-configuration.ts'

export const NO_REWIND: Hazard = {
  id: 'no-rewind',
  severity: 'high',
  summary:
    "Patroni may neither rewind nor clone an old primary, so it can't rejoin after a failover. Low in a survey, which sees only Patroni's first settings.",
}

const REWIND = 'use_pg_rewind'
const CLONE = 'remove_data_directory_on_diverged_timelines'

const dynamicSchema = z.object({ postgresql: z.record(z.string(), z.unknown()).catch({}) })

export async function askRewind(
  cluster: Cluster,
  pod: V1Pod,
  database: Layout,
): Promise<ShownLoss[]> {
  if (!runsPatroni(pod)) return []
  return rewindLosses(database.config, database, await readConfiguration(cluster, pod))
}

/** @param answer Patroni's dynamic configuration. Without it, the bootstrap settings count */
export function rewindLosses(
  config: Configuration,
  { name, servers }: Pick<Layout, 'name' | 'servers'>,
  answer?: unknown,
): ShownLoss[] {
  const settings = config.settings(PATRONI)
  const dynamic = dynamicSchema.safeParse(answer).data?.postgresql
  const valueOf = (setting: string): boolean | undefined => {
    // A server's own file overrides the dynamic configuration.
    const local = settings.booleans(`postgresql.${setting}`).filter(isCertain)
    if (local.length === 0 && dynamic) return Boolean(dynamic[setting])
    const facts = local[0] ? local : settings.booleans(`bootstrap.dcs.postgresql.${setting}`)
    return facts[0] && facts.every(({ value }) => value)
  }
  // Spilo's entry point adds use_pg_rewind to the settings that it is given.
  const isSpilo =
    config.variables(/^SPILO_CONFIGURATION$/).length > 0 ||
    (config.hasImage(/spilo/) && !config.runs(/^patroni$/))
  const isOffByDefault = !isSpilo && settings.matching(/^bootstrap\.dcs\./).length > 0
  if (servers.length < 2 || valueOf(CLONE) || (valueOf(REWIND) ?? !isOffByDefault)) return []
  return [
    {
      id: NO_REWIND.id,
      severity: 'low',
      text: `${name} runs without ${REWIND}. After a failover, an old primary with WAL that the new one lacks can't rejoin until somebody clones it again.`,
      fix: `Set ${REWIND}: true under postgresql in Patroni's dynamic configuration (patronictl edit-config, and bootstrap.dcs in its file).`,
    },
  ]
}
