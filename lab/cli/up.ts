import { rename, rm } from 'node:fs/promises'
import { randomBytes } from 'node:crypto'
import { z } from 'zod'
import { type LabShape, nodeCountOf, plainShape } from '../../lib/base/model/lab-shape.ts'
import { pulledImageName } from '../../lib/base/std/image-name.ts'
import { LOCK_TIMEOUT_MS } from '../artifacts/cache.ts'
import { pruneArtifacts } from '../artifacts/ensure-artifacts.ts'
import { ALL_IMAGES, demandFor, hasNoBuildHere } from '../artifacts/image-names.ts'
import type { RecipeName } from '../artifacts/recipe.ts'
import { IMAGES_ON_DEMAND } from '../artifacts/recipe-names.ts'
import { releaseOf } from '../artifacts/kubernetes-packages.ts'
import { type BootEvent, EC2_TRAITS, type Ec2Trait } from '../daemon/config.ts'
import { launchDaemon } from '../daemon/launch.ts'
import { CLUSTER_ARN } from '../daemon/nodegroup.ts'
import { liveDaemon, removeLab } from '../daemon/remains.ts'
import { LAB_CREDENTIALS, RESTRICTED_CREDENTIALS } from '../cluster/control-plane.ts'
import { DEFAULT_INSTANCE_TYPE } from '../ec2/instances/instance-types.ts'
import type { VpcCniMode } from '../ec2/network-interfaces/vpc-cni.ts'
import type { Timers } from '../cluster/timers.ts'
import { unified } from '../machine/cgroups.ts'
import { REGION } from '../network/vpc.ts'
import { type OwnBuild, ownBuilds, writeDigests } from '../registry/image-digests.ts'
import { ownImages } from '../registry/image-table.ts'
import { isLoaded, loadedImages, loadedLayouts } from '../registry/loaded-images.ts'
import { preparePulls, pullMissing } from '../registry/pull-missing.ts'
import { linkRealImages, pulledImages, pullRealImages } from '../registry/real-images.ts'
import { lock } from '../std/lock.ts'
import type { LabPaths } from '../std/paths.ts'
import { installOperator } from '../cluster/install-operator.ts'
import { loadModules } from './kernel-modules.ts'
import { checkDiskForImages, checkMachine } from './machine-check.ts'
import { readStatus } from './control.ts'
import { differencesOf } from './differences.ts'
import { refuseTooManyNodes } from './node-count.ts'
import { prepareHost, soonestVersion } from './prepare-host.ts'
import { refreshImages } from './refresh-images.ts'
import { refuseOtherLab } from './refuse-other-lab.ts'
import { DEFAULT_VERSION, type LabVersion } from '../../lib/base/model/kubernetes-version.ts'

const DAY_MS = 24 * 60 * 60_000
const UNUSED_DAYS = 14

export interface UpOptions {
  /** Default: the version of the lab that is up already, or the newest. */
  readonly kubernetes?: LabVersion | undefined
  /** Without `kubernetes`: take the version that is there soonest. */
  readonly anyKubernetes?: boolean | undefined
  /** Number of zones. Default: that of the lab that is up already, or three. */
  readonly zones: number | undefined
  /** Default: that of the lab that is up already, or one. */
  readonly nodesPerZone?: number | undefined
  /** In place of those two numbers. A lab that is up already keeps its shape. */
  readonly shape?: LabShape | undefined
  /** Type of the machines. Default: that of the lab that is up already, or t3.medium. */
  readonly instanceType: string | undefined
  /** Default: the timers of the lab that is up already, or those of EKS. */
  readonly timers: Timers | undefined
  /** Default: the mode of the lab that is up already, or `prefixes`. */
  readonly vpcCni: VpcCniMode | undefined
  /** Whether to imitate what is slow on EKS. Default: as in the lab that is up already, or not. */
  readonly unkind: boolean | undefined
  /** Default: the traits of the lab that is up already; all for an unkind lab; or none. */
  readonly ec2: readonly Ec2Trait[] | undefined
  /**
   * JSON of the policy for the harness's key. Default: that of the lab that is up already, or none.
   */
  readonly iamPolicy: string | undefined
  /** The same for roles, by their names. */
  readonly rolePolicies: Readonly<Record<string, string>> | undefined
  readonly tied: boolean
  readonly seed: string | undefined
  /** Images to build, or to pull from their registry if the lab doesn't have them. */
  readonly images: readonly string[]
  /** A user's images. The lab's own builds of them are only a fallback. */
  readonly pull: readonly string[]
  /** Whether NetworkPolicies are enforced. Default: as in the lab that is up already, or not. */
  readonly networkPolicy: boolean | undefined
}

const imageRow = z.object({
  name: z.string(),
  standsBehind: z.string(),
  isOther: z.literal(true).exactOptional(),
})

export const labAccess = z.object({
  name: z.string(),
  kubeconfig: z.string(),
  context: z.string(),
  region: z.string(),
  ec2Endpoint: z.string(),
  clusterArn: z.string(),
  accessKeyId: z.string(),
  secretAccessKey: z.string(),
  logs: z.string(),
  /** The daemon's Unix socket, at which a run hears of parts that die. */
  control: z.string(),
  kubernetesVersion: z.string(),
  images: z.array(imageRow),
  builds: z.array(imageRow.extend({ digests: z.array(z.string()) })),
  differences: z.array(z.string()),
  hasShortTimers: z.boolean(),
  /** Only the lab's own builds of Cassandra read CASSANDRA_COMMITLOG_SYNC. */
  setsCommitLogSync: z.boolean(),
  reused: z.boolean(),
})

/** How to reach a lab: what `lab up --json` prints. */
export type LabAccess = z.infer<typeof labAccess>

/**
 * Brings a lab up, unless it is up already, and reports every step. If two commands do this at the
 * same time, the second one waits and uses the lab of the first.
 */
export async function up(
  paths: LabPaths,
  options: UpOptions,
  onEvent: (event: BootEvent) => void,
): Promise<LabAccess> {
  const shape = options.shape ?? plainShape(options.zones, options.nodesPerZone)
  const kubernetes =
    options.kubernetes ?? (options.anyKubernetes ? await soonestVersion() : DEFAULT_VERSION)
  if ((await liveDaemon(paths)) === undefined) {
    refuseTooManyNodes(nodeCountOf(shape))
    await checkMachine({ paths, kubernetes, zones: nodeCountOf(shape) })
    loadModules(onEvent)
    await unified?.emptyTopOfContainer()
  }
  await using _turn = await lock(paths.lock, {
    timeoutMs: LOCK_TIMEOUT_MS,
    onWait: () => {
      const text = `another process is bringing up the lab "${paths.name}"`
      onEvent({ step: 'lab.turn', state: 'begin', text })
    },
  })
  const unbuilt = options.images.filter(hasNoBuildHere)
  const real = await pullRealImages([...options.pull, ...unbuilt], onEvent)
  const images = [
    ...new Set([...options.images, ...options.pull.filter((name) => !name.endsWith(':*'))]),
  ]
  // A user's manifests may come with an operator of their own.
  const hasOperator = options.images.some(
    (name) =>
      !options.pull.includes(name) &&
      (demandFor(name) ?? demandFor(pulledImageName(name))) === 'postgresql',
  )
  const demands = [...demandsOf(images, real), ...(hasOperator ? ['postgresql'] : [])]
  const wanted: RecipeName[] = demands.flatMap((name) => IMAGES_ON_DEMAND[name] ?? [])
  if (hasOperator) wanted.push('kubectl')
  if (demands.includes('cassandra-3.11')) wanted.push('cassandra-rootfs')
  const running = await liveDaemon(paths)
  if (running !== undefined) {
    const status = await readStatus(paths)
    refuseOtherLab(paths.name, options, status)
    await pullMissing(images, onEvent)
    await linkRealImages(real, paths.realImages)
    await refreshImages(paths)
    // The lab's registry offers the images as soon as they are built.
    const artifacts = await prepareHost({ only: [], onDemand: wanted }, onEvent)
    if (hasOperator) await installOperator(paths, artifacts, onEvent)
    const { timers = 'eks', unkind = false, iamPolicy, networkPolicy } = status
    const lab = {
      kubernetes: status.kubernetes ?? DEFAULT_VERSION,
      timers,
      unkind,
      iamPolicy,
      networkPolicy,
      reused: true,
    }
    return accessTo(paths, running.ports.ec2, await ownBuilds(artifacts.imageLayouts), lab)
  }
  await pullMissing(images, onEvent)
  await removeLab(paths)
  const layouts = [
    ...real.flatMap((name) => loadedLayouts(pulledImages(), name)),
    ...images.flatMap((name) => (name.includes('/') ? loadedLayouts(loadedImages(), name) : [])),
  ]
  await checkDiskForImages(paths, layouts, nodeCountOf(shape))
  await linkRealImages(real, paths.realImages)
  await writeDigests(paths.realImages)
  await rm(`${paths.logs}.previous`, { recursive: true, force: true })
  await rename(paths.logs, `${paths.logs}.previous`).catch(() => undefined)
  const { timers = 'eks', unkind = false, networkPolicy } = options
  const onDemand = networkPolicy ? [...wanted, 'network-policy' as const] : wanted
  if (unkind) onDemand.push('logind')
  if (shape.karpenter) onDemand.push('karpenter')
  if (shape.karpenter === 'auto-mode') onDemand.push('auto-mode-driver')
  const artifacts = await prepareHost({ kubernetes, onDemand, willBoot: true }, onEvent)
  if (!options.tied) await preparePulls(onEvent)
  await pruneCache(onEvent)
  try {
    const record = await launchDaemon({
      paths,
      onEvent,
      config: {
        name: paths.name,
        shape,
        kubernetes,
        instanceType: options.instanceType ?? DEFAULT_INSTANCE_TYPE,
        timers,
        vpcCni: options.vpcCni ?? 'prefixes',
        unkind,
        ec2: [...(options.ec2 ?? (unkind ? EC2_TRAITS : []))],
        seed: options.seed ?? randomBytes(4).toString('hex'),
        tied: options.tied,
        rolePolicies: options.rolePolicies ?? {},
        ...(options.iamPolicy === undefined ? {} : { iamPolicy: options.iamPolicy }),
        artifacts: {
          binaries: artifacts.binaries,
          nodeRootfs: artifacts.nodeRootfs,
          cassandraRootfs: artifacts.cassandraRootfs,
          imageLayouts: [...artifacts.imageLayouts],
          loadedImages: loadedImages(),
          ami: artifacts.ami,
          logind: artifacts.logind,
          karpenter: artifacts.karpenter,
          autoModeDriver: artifacts.autoModeDriver,
          ...(networkPolicy ? { networkPolicy: artifacts.networkPolicy } : {}),
        },
      },
    })
    if (hasOperator) await installOperator(paths, artifacts, onEvent)
    return accessTo(paths, record.ports.ec2, await ownBuilds(artifacts.imageLayouts), {
      kubernetes,
      timers,
      unkind,
      iamPolicy: options.iamPolicy,
      networkPolicy,
      reused: false,
    })
  } catch (error) {
    await removeLab(paths)
    throw error
  }
}

/** What must be built for these images. A pulled or loaded image needs no build. */
function demandsOf(images: readonly string[], real: readonly string[]): string[] {
  return images.flatMap((name) => {
    const full = pulledImageName(name)
    const demand = demandFor(name) ?? demandFor(full)
    const isReplaced = demand !== name && (real.includes(full) || isLoaded(full))
    return demand === undefined || isReplaced ? [] : demand
  })
}

/**
 * Removes artifacts of other versions that no lab has used for a while, so that they don't pile up.
 */
async function pruneCache(onEvent: (event: BootEvent) => void): Promise<void> {
  const begin = performance.now()
  const removed = await pruneArtifacts({ unusedForMs: UNUSED_DAYS * DAY_MS })
  if (removed.length === 0) return
  const text = `removed ${removed.length} artifacts of other versions, unused for ${UNUSED_DAYS} days`
  const elapsedMs = Math.round(performance.now() - begin)
  onEvent({ step: 'artifact.cache', state: 'end', text, elapsedMs })
}

function accessTo(
  paths: LabPaths,
  ec2Port: number,
  builds: OwnBuild[],
  lab: {
    readonly kubernetes: LabVersion
    readonly timers: Timers
    readonly unkind: boolean
    readonly iamPolicy: string | undefined
    readonly networkPolicy: boolean | undefined
    readonly reused: boolean
  },
): LabAccess {
  return {
    name: paths.name,
    kubeconfig: paths.kubeconfig,
    context: `zonefall-lab-${paths.name}`,
    region: REGION,
    ec2Endpoint: `http://127.0.0.1:${ec2Port}`,
    clusterArn: CLUSTER_ARN,
    ...(lab.iamPolicy === undefined ? LAB_CREDENTIALS : RESTRICTED_CREDENTIALS),
    logs: paths.logs,
    control: paths.control,
    kubernetesVersion: releaseOf(lab.kubernetes),
    images: ownImages(paths.realImages),
    builds,
    differences: differencesOf(lab),
    hasShortTimers: lab.timers === 'short',
    setsCommitLogSync: ALL_IMAGES.filter(({ recipe }) => recipe.startsWith('cassandra'))
      .flatMap(({ names }) => names)
      .every((name) => !isLoaded(name) && !isLoaded(name, paths.realImages)),
    reused: lab.reused,
  }
}
