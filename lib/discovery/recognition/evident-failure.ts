import { isBuiltIn, unknownFields } from '../../cluster/manifests/read/known-fields.ts'
import { PROXY_IMAGE } from '../../cluster/manifests/workload/database-sets.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { imagesIn } from '../../cluster/manifests/transform/pulls.ts'
import { isRecord } from '../../base/std/fields.ts'
import { textsIn } from '../../cluster/manifests/without-nulls.ts'
import type { DatabaseFacts } from '../../base/model/database-facts.ts'
import {
  BY_HAND_FIX,
  type EvidentFailure,
  NO_REPLICATION,
  NO_REPLICATION_FIX,
  REPLICATION_FIX,
} from '../../base/model/no-replication.ts'
import { REPLICATION_NOT_STARTED } from '../rules/failover-rules.ts'
import { causeOf } from '../rules/findings.ts'
import { autoscalerOf } from '../topology/autoscalers.ts'
import { SINGLE_POD } from '../rules/recovery-rules.ts'
import { allSystems } from '../topology/catalog.ts'
import type { StockImage } from '../topology/system.ts'
import type { Inventory, Server } from './inventory.ts'
import { systemOf } from './known-databases.ts'
import { manifestText } from './manifest-text.ts'
import { isServer, serversOf } from './servers.ts'
import { holdersOf, settingsText } from '../../cluster/manifests/stand-ins/workloads.ts'
import type { DatabaseAccess } from '../../base/model/database-access.ts'

/** Images with only a shell and its tools. */
const TOOLS = /^library\/(busybox|alpine)$/

/** A workload with such a name is meant to follow another. */
const FOLLOWER = /(^|-)(replicas?|secondary|slaves?|standby|followers?|read)(-|\d|$)/

/** Ways to get programs or settings that the manifests don't show. */
const HIDDEN =
  /\b(curl|wget|git|pip3?|apt(-get)?|apk|base64|binaryData|dataSource(Ref)?|hostPath|nfs|volumeHandle|secretProviderClass)\b|inject/

/**
 * Why a database can't survive the loss of a zone, if its manifests leave no doubt: it has too few
 * servers, or nothing makes its servers replicate. If they are only prepared for it, the answer is unknown.
 */
export function evidentFailure(
  inventory: Inventory,
  facts: Pick<DatabaseFacts, 'name' | 'port' | 'title'>,
  access: DatabaseAccess = {},
): EvidentFailure | undefined {
  const failure = inventory.operator ? undefined : failureOf(inventory, facts, access)
  // `replica: 3` is a typo to refuse, not one server. The known fields take long to load, so they come last.
  const hasTypo =
    failure && inventory.objects.some(({ object }) => unknownFields(object).length > 0)
  return hasTypo ? undefined : failure
}

function failureOf(
  { objects, servers: all }: Inventory,
  facts: Pick<DatabaseFacts, 'name' | 'port' | 'title'>,
  access: DatabaseAccess,
): EvidentFailure | undefined {
  const servers = serversOf(all, facts).filter(({ replicas }) => replicas > 0)
  const count = servers.reduce((sum, { replicas }) => sum + replicas, 0)
  const names = servers.map(({ one }) => one.object.metadata.name).join(', ')
  if (count === 1 && !mayHaveMore(servers, all, objects)) {
    const reason = `${names} has one server. Nobody can read or write while its zone is away.`
    const fix = systemOf(facts)?.replicationFix ?? REPLICATION_FIX
    return { survives: false, cause: causeOf(SINGLE_POD, { reason, fix }) }
  }
  // A tool may only borrow the server's image.
  const isTool = (one: Server): boolean =>
    !one.ports.includes(facts.port) && !isServer({ ...one, ports: [] })
  if (count < 2 || servers.some(isTool)) return undefined
  const text = manifestText(objects)
  const stock = systemOf(facts)?.stockImage
  if (!stock) return undefined
  if (mayReplicate(objects, text, servers, stock)) {
    if (!areStrangers(objects, text, servers, stock)) return tooFew(servers, objects, access)
    const reason = `${names} are separate databases with one server each. Nobody can read or write while its zone is away.`
    const fix = systemOf(facts)?.replicationFix ?? REPLICATION_FIX
    return { survives: false, cause: causeOf(SINGLE_POD, { reason, fix }) }
  }
  if (isPrepared(text, servers, stock)) {
    const reason = `The ${count} servers of ${names} are prepared to replicate, but nothing in the manifests starts it.`
    return { survives: null, cause: causeOf(REPLICATION_NOT_STARTED, { reason, fix: BY_HAND_FIX }) }
  }
  const reason = `Nothing in the manifests makes the ${count} servers of ${names} replicate, so each has the only copy of its data.`
  return { survives: false, cause: causeOf(NO_REPLICATION, { reason, fix: NO_REPLICATION_FIX }) }
}

function tooFew(
  servers: readonly Server[],
  objects: readonly ManifestObject[],
  access: DatabaseAccess,
): EvidentFailure | undefined {
  const [database, ...others] = new Set(servers.map(({ memberOf }) => memberOf))
  if (others.length > 0 || servers.some((one) => mayHaveMore([one], [], objects))) return undefined
  const cause = database?.system?.tooFewServers?.(database, access)
  return cause && { survives: false, cause }
}

function mayHaveMore(
  [only]: readonly Server[],
  all: readonly Server[],
  objects: readonly ManifestObject[],
): boolean {
  const isScaled = objects.some(
    ({ object }) => autoscalerOf(object)?.target.name === (only?.one.object.metadata.name ?? ''),
  )
  // Replicas may listen on another port.
  const isPeer = ({ one, database, isWitness, replicas }: Server): boolean =>
    one !== only?.one && database === only?.database && !isWitness && replicas > 0
  const hasPeerElsewhere = only?.product?.system.namesPeer?.test(
    textsIn(only?.container.args).join(' '),
  )
  return isScaled || hasPeerElsewhere || all.some(isPeer)
}

function mayReplicate(
  objects: readonly ManifestObject[],
  text: string,
  servers: readonly Server[],
  { starts }: StockImage,
): boolean {
  const isPassive = (image: string): boolean =>
    isStock(image) ||
    /exporter/.test(image) ||
    (PROXY_IMAGE.test(image) && !/maxscale|pgpool/.test(image))
  if (!imagesIn(objects).every(isPassive)) return true
  if (!objects.every(({ object }) => isBuiltIn(object))) return true
  if (servers.some(({ container }) => container.image === undefined)) return true
  const names = objects.map(({ object }) => `${object.kind}/${object.metadata.name}`)
  return (
    starts.test(text) ||
    HIDDEN.test(text) ||
    filesNamed(objects).some((name) => !names.includes(name))
  )
}

/** Whether these are single servers that only an application could join, which names just one of them. */
function areStrangers(
  objects: readonly ManifestObject[],
  text: string,
  servers: readonly Server[],
  stock: StockImage,
): boolean {
  const isApplication = (one: ManifestObject): boolean =>
    one.object.kind === 'Deployment' && !servers.some((server) => server.one === one)
  const applications = objects.filter(isApplication)
  const words = settingsText([...applications, ...holdersOf(applications, objects)]).split(
    /[^\w-]+/,
  )
  const named = servers.filter(({ one }) => words.includes(one.object.metadata.name))
  return (
    servers.every(({ replicas }) => replicas === 1) &&
    named.length === 1 &&
    !objects.some(({ object }) => object.kind?.endsWith('RoleBinding')) &&
    !mayReplicate(
      objects.filter((one) => !isApplication(one)),
      text,
      servers,
      stock,
    ) &&
    !isPrepared(text, servers, stock)
  )
}

function isPrepared(text: string, servers: readonly Server[], { prepares }: StockImage): boolean {
  return (
    servers.some(({ one }) => FOLLOWER.test(one.object.metadata.name)) ||
    prepares?.test(text) === true
  )
}

function isStock(image: string): boolean {
  const [, repository = ''] = /^(?:docker\.io|public\.ecr\.aws\/docker)\/([^:@]+)/.exec(image) ?? []
  return TOOLS.test(repository) || allSystems().some((one) => one.stockImage?.name.test(repository))
}

/** The objects from which pods get files or settings. One key of a Secret is only a password. */
function filesNamed(objects: readonly ManifestObject[]): string[] {
  const found: string[] = []
  JSON.stringify(objects, (key, value: unknown) => {
    if (isRecord(value) && /^(configMap(Key)?|secret)(Ref)?$/.test(key)) {
      const kind = key.startsWith('secret') ? 'Secret' : 'ConfigMap'
      found.push(`${kind}/${String(value['secretName'] ?? value['name'])}`)
    }
    if (key === 'claimName') found.push(`PersistentVolumeClaim/${String(value)}`)
    return value
  })
  return found
}
