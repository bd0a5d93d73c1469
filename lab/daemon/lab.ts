import { createServer as createHttpServer, type Server as HttpServer } from 'node:http'
import { connect, createServer as createTcpServer, type Server } from 'node:net'
import { once } from 'node:events'
import { createWriteStream } from 'node:fs'
import { chmod, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { nodeCountOf, type NodeLabels } from '../../lib/base/model/lab-shape.ts'
import { seedContainerdRoot } from '../artifacts/seed-containerd.ts'
import { releaseOf } from '../artifacts/kubernetes-packages.ts'
import { applyAddons, addonsReady } from '../cluster/addons.ts'
import { startBlockStorage } from '../cluster/auto-mode.ts'
import { ControlPlane } from '../cluster/control-plane.ts'
import { startKarpenter } from '../cluster/karpenter.ts'
import { LocalDisks } from '../cluster/local-disks.ts'
import { nodeImage, NODE_IMAGE, nodeNameOf } from '../cluster/node-image.ts'
import { addReservedLabels, isKubeletLabel } from '../cluster/node-labels.ts'
import { FileBlockStore } from '../ebs/block-store.ts'
import { type AutoScaling, createAutoScaling } from '../auto-scaling/create-auto-scaling.ts'
import type { MachineSpec } from '../ec2/backend.ts'
import { createEc2 } from '../ec2/create-ec2.ts'
import { LATE_FAULTS_MS } from '../ec2/latency.ts'
import { createEks } from '../eks/eks-service.ts'
import { createFis } from '../fis/create-fis.ts'
import { createIam } from '../iam/iam-service.ts'
import { parsePolicy } from '../iam/policy.ts'
import type { Role } from '../iam/role.ts'
import { CASSANDRA_IMAGE, cassandraImage } from '../machine/cassandra-image.ts'
import { LabMachines } from '../machine/machines.ts'
import {
  ACCOUNT_ID,
  CONTROL_PLANE_IP,
  CONTROL_PLANE_SUBNET,
  labZones,
  REGION,
  SERVICE_CIDR,
  Vpc,
  VPC_CIDR,
  VPC_ID,
} from '../network/vpc.ts'
import { policiesEnforced } from '../network/policies-enforced.ts'
import { imageChoice } from '../registry/image-choice.ts'
import { pullOnDemand } from '../registry/pull-on-demand.ts'
import { createRegistry } from '../registry/registry.ts'
import { createKms } from '../kms/kms-service.ts'
import { createScheduler } from '../scheduler/create-scheduler.ts'
import { keepDoing } from '../std/keep-doing.ts'
import type { Death } from '../std/death.ts'
import type { LabPaths } from '../std/paths.ts'
import { startZonalShifts } from '../zonal-shift/start-zonal-shifts.ts'
import { accessKeys } from './access-keys.ts'
import { type DaemonConfig, DESCRIPTORS, ROLES } from './config.ts'
import { CLUSTER_ARN, CLUSTER_NAME, nodegroup, labelsOfNode, taintsOfNode } from './nodegroup.ts'

const EC2_PORT = 8000
const REGISTRY_PORT = 5000
/**
 * Far lower than EC2's limits (API guide, "Request throttling"), so that a few busy clients reach
 * them.
 */
const REQUEST_LIMIT = { burst: 20, perSecond: 10 }
const EC2_LAG_MS = 1000
const MACHINE_TIMEOUT_MS = 60_000

/** Runs a named step of the boot, and reports it and its time to the screen. */
export type Steps = <T>(step: string, text: string, work: () => Promise<T>) => Promise<T>

/** All parts of one lab, in the daemon's namespaces. */
export class Lab {
  readonly config: DaemonConfig
  readonly paths: LabPaths
  readonly #servers: (Server | HttpServer)[] = []
  #plane: ControlPlane | undefined
  #machines: LabMachines | undefined
  #ec2: ReturnType<typeof createEc2> | undefined
  #scaling: AutoScaling | undefined

  constructor(config: DaemonConfig, paths: LabPaths) {
    this.config = config
    this.paths = paths
  }

  get machines(): LabMachines {
    if (this.#machines === undefined) throw new Error('the lab has no machines yet')
    return this.#machines
  }

  /** Boots the lab. `onDeath` is called if a part ends by itself, during the boot or later. */
  async boot(
    steps: Steps,
    onDeath: (error: Death, part: 'machine' | 'control plane') => void,
  ): Promise<void> {
    const { config, paths } = this
    const { networkPolicy, autoModeDriver: driver } = config.artifacts
    const { shape } = config
    const zones = labZones(shape.zones)
    const nodes = nodeCountOf(shape)
    const isAutoMode = shape.karpenter === 'auto-mode'
    const labelsOf = (spec: MachineSpec | undefined): NodeLabels =>
      spec ? labelsOfNode(shape, this.#scaling?.snapshot() ?? [], spec) : {}
    const ec2Endpoint = `http://${CONTROL_PLANE_IP}:${EC2_PORT}`
    await mkdir(paths.logs, { recursive: true })
    const vpc = new Vpc(zones)
    await steps('network', 'the VPC and its zones', () => vpc.create())

    const machines: LabMachines = new LabMachines({
      cgroupPrefix: paths.cgroupPrefix,
      folder: paths.machines,
      logs: paths.logs,
      vpc,
      zones,
      images: [
        nodeImage({
          rootfs: config.artifacts.nodeRootfs,
          bin: config.artifacts.binaries,
          ...(networkPolicy === undefined ? {} : { networkPolicy }),
          ...(config.unkind ? { unkind: { logind: config.artifacts.logind } } : {}),
          ...(isAutoMode && { autoModeDriver: driver }),
          size: shape.nodeSize,
          labelsOf,
          taintsOf: (spec) => taintsOfNode(shape, this.#scaling?.snapshot() ?? [], spec),
          ec2Endpoint,
          timers: config.timers,
          realImages: paths.realImages,
          registryPort: REGISTRY_PORT,
          controlPlane: () => this.#controlPlane(),
          seedContainerd: async (target) =>
            (await seedContainerdRoot(config.artifacts.ami, target)).binds,
        }),
        cassandraImage({
          rootfs: [config.artifacts.cassandraRootfs, config.artifacts.nodeRootfs],
          resolver: CONTROL_PLANE_IP,
        }),
      ],
      beforeRestart: (instanceId) => localDisks.emptyStoreOf(instanceId),
      onDeath: (instanceId, error) => {
        this.#ec2?.machineStopped(instanceId)
        onDeath(error, 'machine')
      },
    })
    this.#machines = machines
    const blocks = new FileBlockStore(paths.volumes, (id) => machines.host(id))
    machines.useBlocks(blocks)
    const localDisks = new LocalDisks(blocks, machines)
    const ec2Log = createWriteStream(join(paths.logs, 'ec2.log'), { flags: 'a' })
    const eventLog = (line: string) => ec2Log.write(`${new Date().toISOString()} ${line}\n`)
    const ec2 = createEc2({
      region: REGION,
      accountId: ACCOUNT_ID,
      // As in docs/eksctl-cluster.yaml.
      zones: zones.map((zone) => ({ ...zone, isPublic: true })),
      vpcCni: { mode: config.vpcCni, imageId: NODE_IMAGE.id },
      machines,
      blocks,
      network: vpc,
      controlPlane: {
        ...CONTROL_PLANE_SUBNET,
        clusterName: CLUSTER_NAME,
        zone: zones[0]?.name ?? '',
        address: CONTROL_PLANE_IP,
      },
      seed: config.seed,
      vpc: { id: VPC_ID, cidr: VPC_CIDR },
      images: [NODE_IMAGE, CASSANDRA_IMAGE],
      ...(config.unkind ? { latencyMs: LATE_FAULTS_MS } : {}),
      ...(config.ec2.includes('throttled') ? { requestLimit: REQUEST_LIMIT } : {}),
      ...(config.ec2.includes('eventual') ? { eventual: { maxLagMs: EC2_LAG_MS } } : {}),
      ...accessKeys(config.iamPolicy),
      eventLog,
    })
    this.#ec2 = ec2
    await this.#serve(ec2.listener, EC2_PORT, DESCRIPTORS.ec2)
    const folders = { loaded: config.artifacts.loadedImages, real: paths.realImages }
    const hostNetwork = `/proc/${process.pid}/fd/${DESCRIPTORS.hostNetwork}`
    await this.#serve(
      createRegistry({
        images: config.artifacts.imageLayouts,
        ...folders,
        // A run has pulled the images of its manifests, but an operator may choose others.
        ...(config.tied && imageChoice() === 'own'
          ? {}
          : { pull: pullOnDemand(folders, hostNetwork) }),
      }).listener,
      REGISTRY_PORT,
    )

    const plane = await ControlPlane.create({
      paths,
      bin: config.artifacts.binaries,
      etcd: join(config.artifacts.nodeRootfs, 'usr/bin/etcd'),
      clusterName: CLUSTER_NAME,
      ec2Endpoint,
      timers: config.timers,
      auditsReads: config.iamPolicy !== undefined,
      onDeath: (error) => onDeath(error, 'control plane'),
    })
    this.#plane = plane
    await this.#forwardApiServer()
    await this.#writeKubeconfig()
    const scaling = createAutoScaling({
      region: REGION,
      accountId: ACCOUNT_ID,
      ec2,
      seed: config.seed,
      eventLog,
    })
    this.#scaling = scaling
    const roles = ROLES.map((role): Role => {
      const policy = config.rolePolicies[role.name]
      return policy === undefined ? role : { ...role, policies: [parsePolicy(policy)] }
    })
    const scheduler = createScheduler({
      region: REGION,
      accountId: ACCOUNT_ID,
      roles,
      services: [ec2.service, scaling.service],
      seed: config.seed,
      eventLog,
    })
    const fis = createFis({
      region: REGION,
      accountId: ACCOUNT_ID,
      roles,
      ec2,
      seed: config.seed,
      eventLog,
    })
    const arc = await startZonalShifts(CLUSTER_ARN, zones, plane, scaling)
    for (const { service } of [scaling, scheduler, fis, arc]) ec2.addService(service)
    ec2.addService(createIam({ accountId: ACCOUNT_ID, roles }))
    ec2.addService(createKms(ACCOUNT_ID))
    const version = releaseOf(this.config.kubernetes)
    ec2.addService(
      createEks({
        region: REGION,
        accountId: ACCOUNT_ID,
        groups: () => scaling.snapshot(),
        cluster: {
          name: CLUSTER_NAME,
          version: /\d+\.\d+/.exec(version)?.[0] ?? version,
          endpoint: `https://127.0.0.1:${config.ports.apiServer}`,
          caCertificate: plane.ca.certificate,
          createdMs: Date.now(),
          vpcId: VPC_ID,
          subnetIds: [CONTROL_PLANE_SUBNET.subnetId],
          serviceCidr: SERVICE_CIDR,
          isAutoMode,
        },
      }),
    )
    // Both at the same time: a kubelet that starts first tries again until the API server answers.
    await Promise.all([
      steps('control-plane', 'etcd, the API server and its controllers', () => plane.start()),
      steps(
        'machines',
        `${nodes} machines${nodes === zones.length ? ', one in each zone' : ''}`,
        () =>
          Promise.all(
            shape.pools.map((pool, index) => {
              const name = scaling.createGroup(nodegroup(pool, index, zones, config.instanceType))
              return scaling.inService(name, MACHINE_TIMEOUT_MS)
            }),
          ),
      ),
    ])
    const wanted = { nodes, logs: paths.logs }
    await steps('nodes', 'the nodes on them Ready', () =>
      applyAddons(plane.api, {
        ...wanted,
        kubernetes: this.config.kubernetes,
        ec2Endpoint,
        networkPolicy: networkPolicy !== undefined,
        isAutoMode,
      }),
    )
    const place = { clusterName: CLUSTER_NAME, ec2Endpoint, logs: paths.logs }
    await steps('add-ons', 'CoreDNS and the EBS CSI driver answering', () =>
      isAutoMode
        ? startBlockStorage(plane, {
            ...place,
            driver,
            bin: config.artifacts.binaries,
            pki: paths.pki,
          })
        : addonsReady(plane.api, wanted),
    )
    if (shape.karpenter) {
      const options = { ...place, kind: shape.karpenter, built: config.artifacts.karpenter, zones }
      await steps('karpenter', 'Karpenter', () => startKarpenter(plane, options))
    }
    if (
      [...shape.zones, ...shape.pools].some(
        ({ labels }) => !Object.keys(labels).every(isKubeletLabel),
      )
    ) {
      await keepDoing(() =>
        addReservedLabels(plane.api, (node) => labelsOf(machines.find(node)?.spec)),
      )
    }
    if (shape.hasLocalDisks) {
      await LocalDisks.addClasses(plane.api)
      await keepDoing(() => localDisks.reconcile(plane.api))
    }
    if (config.unkind) {
      // A real cluster has pulled the images of its add-ons long before a run.
      await Promise.all(machines.all.map((one) => one.run(['sync', '-f', '/var/lib/containerd'])))
    }
    if (networkPolicy === undefined) return
    await steps('network-policy', 'NetworkPolicies enforced on each machine', () =>
      Promise.all(machines.all.map((machine) => policiesEnforced(machine, paths.logs))),
    )
  }

  /** Whether instances can be launched and started in a zone. Throws when there is no such zone. */
  setCapacity(zone: string, has: boolean): void {
    if (this.#ec2 === undefined) throw new Error('the lab has no EC2 yet')
    this.#ec2.setCapacity(zone, has)
  }

  /** The data that `lab status` shows. */
  status(): Record<string, unknown> {
    return {
      name: this.config.name,
      zoneCount: this.config.shape.zones.length,
      shape: this.config.shape,
      instanceType: this.config.instanceType,
      kubernetes: this.config.kubernetes,
      timers: this.config.timers,
      vpcCni: this.config.vpcCni,
      unkind: this.config.unkind,
      ec2: this.config.ec2,
      rolePolicies: this.config.rolePolicies,
      iamPolicy: this.config.iamPolicy,
      networkPolicy: this.config.artifacts.networkPolicy !== undefined,
      kubeconfig: this.paths.kubeconfig,
      ...this.#ec2?.snapshot(),
      groups: this.#scaling?.snapshot(),
      machines: this.#machines?.all.map((machine) => ({
        node: nodeNameOf(machine.spec, this.config.shape.karpenter === 'auto-mode'),
        instanceId: machine.spec.instanceId,
        zone: machine.spec.zone,
        ip: machine.spec.privateIp,
        on: machine.isOn,
        initPid: machine.initPid,
      })),
    }
  }

  #controlPlane(): ControlPlane {
    if (this.#plane === undefined) throw new Error('the control plane is not up yet')
    return this.#plane
  }

  /**
   * Serves requests inside the lab, and with `descriptor` also on the host's loopback interface.
   */
  async #serve(
    listener: Parameters<typeof createHttpServer>[1],
    port: number,
    descriptor?: number,
  ): Promise<void> {
    const inside = createHttpServer(listener).listen(port, CONTROL_PLANE_IP)
    this.#servers.push(inside)
    await once(inside, 'listening')
    if (descriptor === undefined) return
    const outside = createHttpServer(listener).listen({ fd: descriptor })
    this.#servers.push(outside)
    await once(outside, 'listening')
  }

  /**
   * Forwards connections from the host to the API server. Their socket was opened in the host's
   * network.
   */
  async #forwardApiServer(): Promise<void> {
    const server = createTcpServer({ allowHalfOpen: true }, (client) => {
      const upstream = connect({ port: 443, host: CONTROL_PLANE_IP, allowHalfOpen: true })
      client.pipe(upstream).pipe(client)
      client.on('error', () => upstream.destroy())
      upstream.on('error', () => client.destroy())
      client.on('close', () => upstream.destroy())
      upstream.on('close', () => client.destroy())
    }).listen({ fd: DESCRIPTORS.apiServer })
    this.#servers.push(server)
    await once(server, 'listening')
  }

  async #writeKubeconfig(): Promise<void> {
    const kubeconfig = await this.#controlPlane().kubeconfig(
      'zonefall-admin',
      'system:masters',
      `https://127.0.0.1:${this.config.ports.apiServer}`,
      // Without a node, only this name tells the region and the cluster.
      this.config.shape.karpenter === 'auto-mode' ? CLUSTER_ARN : undefined,
    )
    await writeFile(this.paths.kubeconfig, kubeconfig, { mode: 0o600 })
    await chmod(this.paths.kubeconfig, 0o600)
  }
}
