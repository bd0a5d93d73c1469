import type { V1Pod } from '@kubernetes/client-node'
import { InconclusiveError } from '../../base/model/errors.ts'
import { budgetMs } from '../../base/std/budgets.ts'
import { listOf } from '../../base/std/list-of.ts'
import { messageOf } from '../../base/std/message-of.ts'
import { pollOrLast } from '../../base/std/poll.ts'
import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import { probeInPod } from '../../cluster/kube/streams/exec.ts'
import { parseStatus } from '../../databases/cassandra/driver/nodetool.ts'
import { claimMounts } from '../../databases/cassandra/migration/read-pods.ts'
import { type Arrival, compareRing, type Comparison } from '../../migrate/compare.ts'
import { IDENTITY_SCRIPT, parseIdentity } from '../../migrate/identity.ts'
import { lastWords } from '../../migrate/instance-shell.ts'
import type { Placement } from '../../migrate/place-nodes.ts'
import { readNode, type RunScript } from '../../migrate/read-node.ts'
import { aligner } from '../../report/terminal-text.ts'
import type { StartingPods } from './await-pods.ts'

/** These take a while after the start, because the nodes have new addresses. */
const SETTLING = new Set(['ring', 'schema'])

/**
 * Asks the pods until they agree with their nodes. A difference counts once it has been seen twice,
 * because a compaction shows in the history a moment after its files are gone.
 *
 * @throws InconclusiveError if a pod can't be asked
 */
export async function prove(
  cluster: Cluster,
  starting: StartingPods,
  placements: readonly Placement[],
  show: (state: string) => void,
): Promise<Comparison[]> {
  let earlier: readonly string[] = []
  const result = await pollOrLast(
    { what: 'the pods to form their ring', budget: 'ringUp', intervalMs: 2000 },
    async () => {
      const pods = await starting.untilReady(show)
      return Promise.all(placements.map((one) => askPod(cluster, one, pods))).then(
        compareRing,
        messageOf,
      )
    },
    (found) => {
      if (typeof found === 'string') {
        show(found)
        return false
      }
      const wrong = found.filter((one) => one.result === 'differs')
      show(remarksOf(wrong)[0] ?? '')
      const lasting = wrong
        .filter(({ check }) => !SETTLING.has(check))
        .map(({ pod, check }) => `${pod} ${check}`)
      const isRepeated = lasting.some((one) => earlier.includes(one))
      earlier = lasting
      return wrong.length === 0 || isRepeated
    },
  )
  if (typeof result !== 'string') return result
  throw new InconclusiveError(
    `The pods are Ready, but nothing proves that they have the data. ${result}`,
    {
      hint: 'zonefall needs bash and nodetool in the pods. If JMX demands credentials, give them the variables NODETOOL_USER and NODETOOL_PASSWORD_FILE.',
    },
  )
}

async function askPod(
  cluster: Cluster,
  { node, moves, pod }: Placement,
  pods: readonly V1Pod[],
): Promise<Arrival> {
  const { metadata, spec } = pods.find((one) => one.metadata?.name === pod.name) ?? {}
  const run: RunScript = async (script) => {
    const { exitCode, stdout, stderr } = await probeInPod(cluster, {
      namespace: metadata?.namespace ?? '',
      pod: pod.name,
      container: pod.container,
      command: ['bash', '-c', script],
      timeoutMs: budgetMs('nodeIdentity'),
    })
    if (exitCode === 0) return stdout
    throw new InconclusiveError(
      `nodetool failed in ${pod.name}: ${lastWords(stderr.trim() || stdout)}`,
    )
  }
  const said = await run(IDENTITY_SCRIPT)
  const identity = parseIdentity(said)
  const { tables, ...report } = await readNode(run, [])
  const container = spec?.containers.find(({ name }) => name === pod.container)
  if (identity?.mode !== 'NORMAL' || !tables || !container)
    throw new InconclusiveError(`nodetool shows no normal node with tables in ${pod.name}.`)
  const claims = spec?.volumes?.filter(({ persistentVolumeClaim }) => persistentVolumeClaim) ?? []
  const versions = said.match(/^\s+([\da-f-]{36}|UNREACHABLE): \[/gm) ?? []
  return {
    node,
    moves,
    pod: pod.name,
    mounts: claimMounts(
      container,
      claims.map(({ name }) => name),
    ),
    identity,
    report: { ...report, tables },
    up: parseStatus(said).flatMap(({ up, state, hostId }) =>
      up && state === 'normal' ? hostId : [],
    ),
    schemas: versions.length,
  }
}

/** The JSON keeps the released names of these checks. */
const LABELS: Readonly<Record<string, string>> = {
  login: 'authentication',
  'TLS and rights': 'TLS and permissions',
}

/** The names of the checks as people read them, each once. */
export function checksOf(some: readonly Comparison[]): string[] {
  return [...new Set(some.map(({ check }) => LABELS[check] ?? check))]
}

/** A row for each pod, and below them a sentence for all that is not `ok`. */
export function comparisonLines(all: readonly Comparison[]): string[] {
  const columns = ['pod', ...checksOf(all)]
  const rows = Array.from(
    Map.groupBy(all, ({ pod }) => pod),
    ([pod, own]) => [
      pod,
      ...own.map(({ result, detail }) => (result === 'ok' ? detail : result.toUpperCase())),
    ],
  )
  return [...[columns, ...rows].map(aligner(columns, rows)), ...remarksOf(all)]
}

/** The last sentence of a migration. There is none after a difference, which is an error. */
export function conclusionOf(all: readonly Comparison[]): string[] {
  if (all.some(({ result }) => result === 'differs')) return []
  const unproven = checksOf(all.filter(({ result }) => result !== 'ok'))
  const verdict =
    unproven.length === 0
      ? 'Each pod has the identity and the data of its instance.'
      : `The migration is NOT PROVEN for: ${listOf(unproven)}. Check that yourself before you send clients.`
  return [`${verdict} Keep the old databases from starting again.`]
}

function remarksOf(all: readonly Comparison[]): string[] {
  const same = Map.groupBy(
    all.filter(({ result }) => result !== 'ok'),
    ({ result, detail }) => result + detail,
  )
  return Array.from(same.values(), (group) => {
    const checks = listOf(checksOf(group))
    const pods = listOf([...new Set(group.map(({ pod }) => pod))])
    return `${group[0]?.result}: ${checks} of ${pods}. ${group[0]?.detail}`
  })
}
