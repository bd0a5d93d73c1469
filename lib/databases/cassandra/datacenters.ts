import { type Fact, isCertain } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { mountsFile } from '../../discovery/server-config/pod-config.ts'
import type { Part } from '../../discovery/topology/parts.ts'
import type { Subject } from '../../discovery/topology/rule.ts'
import { CASSANDRA, RACKDC } from './settings.ts'

/** Docker's image and Bitnami's. Others choose a snitch and a datacenter in their own ways. */
const KNOWN_IMAGE =
  /(?:^|^docker\.io\/|(?:^|\/)library\/|(?:^|\/)(bitnami\w*)\/)cassandra(?:[:@]|$)/

/** How many nodes each datacenter has; undefined if the objects don't show the datacenter of one. */
export function datacenterSizes({
  parts,
  servers,
  around,
}: Pick<Subject, 'parts' | 'servers' | 'around'>): Map<string, number> | undefined {
  const sizes = new Map<string, number>()
  for (const part of parts) {
    const count = part.members.filter((member) => servers.includes(member)).length
    if (count === 0) continue
    const name = datacenterOf(part, around.configOf(part))
    if (name === undefined) return undefined
    sizes.set(name, (sizes.get(name) ?? 0) + count)
  }
  return sizes
}

/** The snitches of AWS and Google name a datacenter after its region. */
const REGION = /^[a-z-]+-(north|south|east|west|central)/

/** False if the objects show that no node is in a datacenter of this name. */
export function mayHaveDatacenter(name: string, subject: Subject): boolean {
  if (name.includes('$')) return true
  const sizes = datacenterSizes(subject)
  if (sizes) return sizes.has(name)
  const snitch = agreed(subject.config.settings(CASSANDRA).resolved('endpoint_snitch'), undefined)
  return !/(Ec2(MultiRegion)?|GoogleCloud)Snitch$/.test(snitch ?? '') || REGION.test(name)
}

function datacenterOf({ template }: Part, config: Configuration): string | undefined {
  const [image] = (template.spec?.containers ?? []).flatMap((one) => {
    const match = KNOWN_IMAGE.exec(one.image ?? '')
    return match ? [{ isBitnami: match[1] !== undefined }] : []
  })
  const isScripted = config.pods.some(({ scripts }) =>
    scripts.some((text) => /rackdc|snitch/i.test(text)),
  )
  if (!image || isScripted) return undefined
  const mounts = (name: string): boolean => config.pods.some((pod) => mountsFile(pod, name))
  const snitch = agreed(
    config.settings(CASSANDRA).resolved('endpoint_snitch'),
    mounts('cassandra.yaml') ? undefined : 'SimpleSnitch',
  )
  // This snitch ignores the datacenter that a variable or a file names.
  if (snitch?.endsWith('SimpleSnitch')) return 'datacenter1'
  if (!snitch?.endsWith('GossipingPropertyFileSnitch')) return undefined
  const variable = image.isBitnami ? /^CASSANDRA_DATACENTER$/ : /^CASSANDRA_DC$/
  return agreed(
    [...config.variables(variable, /^/, RACKDC), ...config.settings(RACKDC).values('dc')],
    mounts('cassandra-rackdc.properties') ? undefined : 'dc1',
  )
}

/** The plain value that all facts are sure of, or the default if there is no fact. */
function agreed(facts: readonly Fact<string>[], byDefault: string | undefined): string | undefined {
  const [first] = facts
  if (!first) return byDefault
  const isSure = facts.every((one) => isCertain(one) && one.value === first.value)
  return isSure && /^[\w.-]+$/.test(first.value) ? first.value : undefined
}
