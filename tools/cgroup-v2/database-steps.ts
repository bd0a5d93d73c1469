/** The steps in which the guest's user runs databases. zonefall's output goes to the console. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { Cache } from '../../lab/artifacts/cache.ts'
import { labKeys } from '../../lab/artifacts/ensure-artifacts.ts'
import { labPaths } from '../../lab/std/paths.ts'
import { runWithin } from '../../lab/std/run.ts'
import { ownModule, PACKAGE_ROOT } from '../../lib/base/std/installation.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { DEVELOPER } from './developer.ts'

export type Seen = Promise<Record<string, unknown>>

const HOME = `/home/${DEVELOPER}`
const LAB = labPaths('servers')
const run = runWithin(20 * 60_000)

export async function describeMachine(): Seen {
  const services = ['apparmor', 'docker', 'systemd-resolved', 'udisks2']
  const states = await run`systemctl show --property=ActiveState --value ${services}`
  return {
    services: states.split(/\s+/).filter(Boolean),
    appArmor: await run`aa-enabled`,
  }
}

/** The faults of the default run, on etcd. */
export async function runThreeFaults(): Seen {
  const folder = await newProject('three-faults')
  await run`runuser -u ${DEVELOPER} -- cp -rT ${PACKAGE_ROOT}/light-scenarios ${folder}/scenarios`
  const exitCode = withSudo(folder, ['run', 'etcd/failover', '--timers=short'])
  const { summary } = await readRun(join(folder, 'reports/latest'))
  return {
    exitCode,
    results: summary.results.map(({ id, outcome, reason }) => ({ id, outcome, reason })),
    notTheUsers: await run`find ${HOME} ! -user ${DEVELOPER}`,
  }
}

export async function cutPowerOfEtcd(): Seen {
  const folder = await newProject('power-cut')
  const manifests = `--manifests=etcd=${join(PACKAGE_ROOT, 'manifests/etcd')}`
  withSudo(folder, ['run', 'etcd/each-zone/outage-1', manifests, '--quick', '--timers=short'])
  const { summary } = await readRun(join(folder, 'reports/latest'))
  return { results: summary.results }
}

/** Starts the first server of the samples of Cassandra and MySQL, and asks how their memory fared. */
export async function startServers(): Seen {
  const lab = ['lab', '--name', LAB.name]
  withSudo(HOME, [...lab, 'up', '--images', 'mysql,cassandra-5.0'])
  try {
    const cassandra = await startServer('cassandra', 'default', '1536Mi')
    const jvm = await cassandra.ask('java -XshowSettings:system -version 2>&1')
    const mysql = await startServer('mysql', 'mysql', '1Gi')
    return { cassandra: cassandra.seen, jvm, mysql: mysql.seen }
  } finally {
    withSudo(HOME, [...lab, 'down'])
  }
}

interface Server {
  readonly seen: Record<string, unknown>
  readonly ask: (script: string) => Promise<string>
}

async function startServer(name: string, namespace: string, limit: string): Promise<Server> {
  const folder = new Cache().pathOf('kubectl', labKeys().get('kubectl') ?? '')
  const kubectl = [join(folder, 'kubectl'), `--kubeconfig=${LAB.kubeconfig}`]
  // Both samples have a StorageClass of the same name, with different settings.
  await run`${kubectl} apply --force -f ${join(PACKAGE_ROOT, 'manifests', name)}`
  const here = [...kubectl, `--namespace=${namespace}`]
  await run`${here} scale statefulset ${name} --replicas=0`
  await run`${here} set resources statefulset ${name} -c ${name} --limits=memory=${limit}`
  await run`${here} scale statefulset ${name} --replicas=1`
  await run`${here} rollout status statefulset ${name} --timeout=15m`
  const ask = (script: string): Promise<string> =>
    run`${here} exec ${name}-0 -c ${name} -- bash -c ${script}`
  const restarts = `jsonpath={.status.containerStatuses[?(@.name=="${name}")].restartCount}`
  const seen = {
    limitMiB: Number(await ask('cat /sys/fs/cgroup/memory.max')) / 2 ** 20,
    kills: await ask('grep "^oom_kill " /sys/fs/cgroup/memory.events'),
    restarts: Number(await run`${here} get pod ${name}-0 -o ${restarts}`),
  }
  return { seen, ask }
}

async function newProject(name: string): Promise<string> {
  await run`runuser -u ${DEVELOPER} -- mkdir ${HOME}/${name}`
  return `${HOME}/${name}`
}

/** Calls zonefall as the README says for a user with sudo. Returns the exit code. */
function withSudo(cwd: string, args: readonly string[]): number | null {
  const sudo = ['sudo', 'env', `PATH=${process.env['PATH']}`, 'ZONEFALL_LAB_IMAGES=own']
  const zonefall = [process.execPath, ownModule('lib/cli/main.ts'), ...args]
  const words = ['-u', DEVELOPER, '--', ...sudo, ...zonefall]
  return spawnSync('runuser', words, { cwd, stdio: 'inherit' }).status
}
