import { readFile, writeFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { KubeConfig } from '@kubernetes/client-node'
import { labFolder } from '../../lib/base/model/lab-folder.ts'
import { endpointVariables } from '../../lib/cluster/aws/testing/endpoint-variables.ts'
import { LAB_COMMAND } from '../../lib/cluster/targets/lab.ts'
import { labKubectl } from '../benches/lab-kubectl.ts'
import { CONTEXTS, type NewEksCluster } from '../benches/new-eks-cluster.ts'
import { USER } from '../benches/restricted-access.ts'
import { Administrator } from './administrator.ts'
import { SHOP, type Surroundings } from './disturb.ts'
import { type Inventory, takeInventory, writeLedgers } from './inspect.ts'
import { installMesh, POLICIES } from './policies.ts'
import { type Relay, startRelay, throttledByAws, throttledByKubernetes } from './relay.ts'

/** The files that an earlier release's `init` wrote. Owners seldom apply them again. */
const RELEASED = join(import.meta.dirname, '../releases/released/b451acae/eks')

/** A cluster with neighbours, which runs reach only through relays. */
export interface LiveCluster extends Pick<Surroundings, 'admin' | 'relays'>, AsyncDisposable {
  /** The whole environment of a job. */
  readonly env: NodeJS.ProcessEnv
  /** From before the first night. */
  readonly inventory: Inventory
}

/** Applies the roles, the consent, the neighbours and the policies to a new cluster, and starts the relays. */
export async function makeLive(
  { dir, env }: Pick<NewEksCluster, 'dir' | 'env'>,
  labName: string,
  nodeGroups: readonly string[],
): Promise<LiveCluster> {
  const { KUBECONFIG: kubeconfig = '', AWS_ENDPOINT_URL: awsEndpoint = '' } = env
  const admin = new Administrator({
    kubectl: [await labKubectl(), `--kubeconfig=${kubeconfig}`, `--context=${CONTEXTS.admin}`],
    lab: [...LAB_COMMAND, '--name', labName],
    awsEndpoint,
  })
  await grantAccess(admin, nodeGroups)
  await admin.kubectl('apply -f', SHOP)
  await admin.kubectl('apply -f', POLICIES)
  await installMesh(admin, dir)
  await admin.kubectl('-n shop rollout status statefulset ledger --timeout=5m')
  await writeLedgers(admin)
  const inventory = await takeInventory(admin)

  const ofRuns = join(dir, 'kubeconfig-of-runs')
  const kubernetes = await relayToKubernetes(labName, kubeconfig, ofRuns)
  const aws = await startRelay({ upstream: awsEndpoint, throttled: throttledByAws })
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(AWS|GITHUB|VITEST|ZONEFALL)(_|$)/.test(name),
  )
  return {
    admin,
    inventory,
    relays: { kubernetes, aws },
    env: {
      ...Object.fromEntries(inherited),
      ...env,
      ...endpointVariables(aws.url),
      KUBECONFIG: ofRuns,
      CI: 'true',
      ZONEFALL_NODE_GROUPS: nodeGroups.join(','),
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([kubernetes, aws].map((relay) => relay[Symbol.asyncDispose]()))
    },
  }
}

async function grantAccess(admin: Administrator, nodeGroups: readonly string[]): Promise<void> {
  for (const file of ['zonefall-rbac.yaml', 'zonefall-consent.yaml']) {
    await admin.kubectl('apply -f', join(RELEASED, file))
  }
  const data = {
    clusterUid: await admin.kubectl('get namespace kube-system -o jsonpath={.metadata.uid}'),
    nodeGroups: nodeGroups.join('\n'),
    namespaces: 'shop',
    evictions: 'shop',
  }
  await admin.kubectl('-n zonefall patch configmap consent -p', JSON.stringify({ data }))
}

/**
 * Starts the relay, and writes a kubeconfig for it to `path`. Like an access entry of EKS, the relay
 * puts its callers into the group `zonefall`. It must end TLS to answer with 429, and a run compares
 * the context's authority with that of EKS. So it has the certificate of this lab's API server.
 */
async function relayToKubernetes(
  labName: string,
  adminKubeconfig: string,
  path: string,
): Promise<Relay> {
  const config = new KubeConfig()
  config.loadFromFile(adminKubeconfig)
  const { name = '', server = '', caData } = config.getCurrentCluster() ?? {}
  const { certData, keyData } = config.getUser(CONTEXTS.admin) ?? {}
  const decoded = (base64 = ''): Buffer => Buffer.from(base64, 'base64')
  const served = join(labFolder(labName, process.env, homedir()), 'pki/apiserver')
  const relay = await startRelay({
    upstream: server,
    throttled: throttledByKubernetes,
    headers: { 'impersonate-user': USER, 'impersonate-group': 'zonefall' },
    tls: {
      own: { key: await readFile(`${served}.key`), cert: await readFile(`${served}.crt`) },
      login: { ca: decoded(caData), cert: decoded(certData), key: decoded(keyData) },
    },
  })
  const ofRuns = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server: relay.url, 'certificate-authority-data': caData } }],
    users: [{ name: USER, user: {} }],
    contexts: [{ name: CONTEXTS.run, context: { cluster: name, user: USER } }],
  }
  await writeFile(path, JSON.stringify(ofRuns))
  return relay
}
