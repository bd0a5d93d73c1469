import { z } from 'zod'
import { isCertain } from '../../base/model/fact.ts'
import { zonesOf } from '../../base/model/topology.ts'
import type { Rule, Subject } from '../../discovery/topology/rule.ts'
import { CLOUDNATIVE_PG } from './cloudnative-pg/mode.ts'
import { PATRONI, PATRONI_ON_KUBERNETES, PATRONI_WITH_STORE } from './patroni/mode.ts'
import { POSTGRES } from './settings.ts'

const LIMIT = 'max_slot_wal_keep_size'
const SIZE = /^\d/

const clusterSchema = z.object({
  spec: z
    .object({
      replicationSlots: z
        .object({ highAvailability: z.object({ enabled: z.boolean() }).partial() })
        .partial(),
      postgresql: z.object({ parameters: z.record(z.string(), z.unknown()) }).partial(),
    })
    .partial(),
})

export const SLOT_FILLS_DISK: Rule = {
  id: 'slot-fills-disk',
  severity: 'low',
  summary: `PostgreSQL keeps all WAL for the slot of a lost standby, because \`${LIMIT}\` is not set.`,
  find(subject) {
    const change = zonesOf(subject.servers).length > 1 ? missingLimit(subject) : undefined
    if (change === undefined) return []
    return [
      {
        reason: `${subject.name} keeps all WAL for the slot of a lost standby. A long outage can fill the primary's volume.`,
        fix: `Choose a limit that fits the volume: 10GB suits one of 50 GiB. A standby that falls further behind must be cloned again. ${change}`,
        fillsVolumes: true,
      },
    ]
  },
}

/** Where to set the limit; undefined if it is set, if there are no slots, or if the settings were not read. */
function missingLimit({ namespace, name, mode, config, around }: Subject): string | undefined {
  const yaml = `postgresql:\n  parameters:\n    ${LIMIT}: 10GB`
  if (mode === CLOUDNATIVE_PG) {
    const spec = clusterSchema.safeParse(around.object('Cluster', namespace, name)).data?.spec
    if (!spec || spec.replicationSlots?.highAvailability?.enabled === false) return undefined
    const isSet = SIZE.test(String(spec.postgresql?.parameters?.[LIMIT]))
    return isSet ? undefined : `In the spec of Cluster ${name}:\n${yaml}`
  }
  const patroni = config.settings(PATRONI)
  const limits = [...patroni.values(LIMIT), ...config.settings(POSTGRES).values(LIMIT)]
  if (limits.some(({ value }) => SIZE.test(value))) return undefined
  if (mode !== PATRONI_ON_KUBERNETES && mode !== PATRONI_WITH_STORE) {
    const usesSlots = config.mentions(/primary_slot_name|pg_basebackup.*( -S |--slot)/)
    return usesSlots && `In postgresql.conf:\n${LIMIT} = 10GB`
  }
  const isOff = patroni
    .booleans('bootstrap.dcs.postgresql.use_slots')
    .some((fact) => !fact.value && isCertain(fact))
  const wasRead = patroni.matching(/^bootstrap\./).length > 0
  return isOff || !wasRead ? undefined : `In Patroni's dynamic configuration:\n${yaml}`
}
