import { isCertain } from '../../model/fact.ts'
import type { Configuration } from '../../server-config/configuration.ts'
import { scriptsThatCanRun } from '../../server-config/dead-branches.ts'
import type { Founder } from '../../topology/pitfalls.ts'
import { MYSQLD } from './settings.ts'

const YES = /^(yes|true|1)$/i
const NEW_CLUSTER = /--wsrep[-_]new[-_]cluster|\bgalera_new_cluster/
const EMPTY_ADDRESS = /^gcomm:\/\/$/
const MARKS_SAFE = /\b(sed|echo|printf)\b.*safe_to_bootstrap: *1/
const ASKS_PEERS =
  /\b(getent|nslookup|dig|nc|peer-finder|peer-list|kubectl|curl)\b|\/dev\/tcp\/|\b(mysql|mariadb)(-?admin)? .*(-h|--host)/
const LOOKS_AT_DATA = /(\[|\btest) +(! +)?-[defs] |\bgrep\b.*safe_to_bootstrap|\bls -A\b/

/** A script that first looks for other servers, or for data, founds a cluster only once. */
export function founderOf(workload: Configuration): Founder | undefined {
  const settings = workload.settings(MYSQLD)
  const isOn = (name: string): boolean =>
    settings.booleans(name).some((fact) => fact.value && isCertain(fact))
  const startsByHand = settings
    .only('group_replication_start_on_boot')
    ?.value.match(/^(off|0|false)$/i)
  if (isOn('group_replication_bootstrap_group') && !startsByHand)
    return { setting: 'group_replication_bootstrap_group', isForced: true }
  const scripts = workload.pods.flatMap((pod) => scriptsThatCanRun(pod)).join('\n')
  const isForced = MARKS_SAFE.test(scripts)
  const isGuarded = ASKS_PEERS.test(scripts) || (!isForced && LOOKS_AT_DATA.test(scripts))
  const variable = (name: RegExp): string | undefined =>
    workload.pods
      .flatMap(({ variables }) => variables)
      .find(
        (one) =>
          name.test(one.name) &&
          YES.test(one.value) &&
          (isCertain(one) || !ASKS_PEERS.test(scripts)),
      )?.name
  // Bitnami's image founds a cluster at each start with the first of these variables.
  const forcing = variable(/_GALERA_FORCE_SAFETOBOOTSTRAP$/)
  if (forcing !== undefined) return { setting: `${forcing}=yes`, isForced: true }
  const asking = variable(/_GALERA_CLUSTER_BOOTSTRAP$/)
  if (asking !== undefined) return { setting: `${asking}=yes`, isForced }
  if (isOn('wsrep_new_cluster') || (NEW_CLUSTER.test(scripts) && !isGuarded))
    return { setting: '--wsrep-new-cluster', isForced }
  const isEmpty =
    settings.values('wsrep_cluster_address').some(({ value }) => EMPTY_ADDRESS.test(value)) &&
    // Scripts fill in the address of a template, and switch to the empty one for the first pod.
    /(HOSTNAME|hostname|ordinal|ORDINAL).*\b0\b[^]{0,200}gcomm:\/\/["']?([\s;]|$)/.test(scripts)
  return isEmpty && !isGuarded ? { setting: 'the empty address gcomm://', isForced } : undefined
}
