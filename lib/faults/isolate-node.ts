/**
 * The program of a privileged pod that cuts its node off from everything outside its zone, until
 * the pod is deleted or the time is up. `isolated-nodes.ts` starts it. It uses the node's own
 * iptables, which fits the node's kernel.
 *
 * With `LOSS_PERCENT` it drops only that share of the packets to some other nodes and their pods,
 * and the node stays Ready. At 100 % it drops the packets from them instead. `lossy-links.ts`
 * starts it that way. With `DELAY_MS` too, it hands them to the program in `HOLDER` instead.
 */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'

const { MAX_SECONDS = '0', KUBERNETES_PORT = '', LOSS_PERCENT, DELAY_MS, HOLDER = '' } = process.env
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
const TOKEN = '/var/run/secrets/kubernetes.io/serviceaccount/token'
/** The node is cut off when somebody removes this file. */
const WAITS = '/tmp/waits'
/**
 * By then, this file has the addresses of the zone's nodes and pods. For a loss, it has a line with
 * those of the other nodes and a line with those of their pods, and it may change later.
 */
const INPUT = '/tmp/input'
/** The exit code for a node on which the fault is impossible. */
const IMPOSSIBLE = 3
const QUEUE = String(process.pid % 65_536)
/** If the holder dies, packets pass at once. */
const TARGET = DELAY_MS ? `NFQUEUE --queue-num ${QUEUE} --queue-bypass` : 'DROP'
const CHAIN = `ZONEFALL-${process.pid}`
/**
 * This program still reaches the API server, from these ports. They are above the ports that Linux
 * hands out, and enough to outlast TIME_WAIT.
 */
const [FIRST_PORT, PORTS] = [61_000, 100]

/** For each version of IP, the traffic that a node needs to keep its addresses and neighbours. */
const FAMILIES = [
  {
    version: 4,
    tool: 'iptables-restore',
    local: ['127.0.0.0/8', '169.254.0.0/16'],
    spared: ['-p udp --dport 67:68'],
  },
  {
    version: 6,
    tool: 'ip6tables-restore',
    local: ['::1', 'fe80::/10', 'ff02::/16'],
    spared: ['-p icmpv6 --icmpv6-type 135', '-p icmpv6 --icmpv6-type 136'],
  },
] as const
type Family = (typeof FAMILIES)[number]

const own = Object.values(networkInterfaces()).flatMap((all = []) =>
  all.flatMap(({ address, internal }) => (internal || address.startsWith('fe80:') ? [] : address)),
)
const families = FAMILIES.filter(({ version }) => own.some((one) => isIP(one) === version))

/**
 * Changes the table `mangle` in one transaction. Network plug-ins accept open connections early in
 * `filter`, and `raw` comes before a Service's address is translated.
 *
 * @returns the error, if there is one
 */
function apply({ tool }: Family, lines: readonly string[]): string | undefined {
  const { status, stderr, error } = spawnSync(
    'chroot',
    ['/proc/1/root', tool, '--noflush', '--wait'],
    {
      input: ['*mangle', ...lines, 'COMMIT', ''].join('\n'),
      encoding: 'utf8',
      env: { PATH },
    },
  )
  return status === 0 ? undefined : stderr || String(error)
}

const CHAINS = ['FROM', 'TO', 'IN', 'OUT'].map((name) => `${CHAIN}-${name}`)
const [FROM, TO, IN, OUT] = CHAINS
/**
 * Linux remembers a connection's pod behind a Service only once its first packet has left the node.
 * If the sender dropped it, each retry would pick again, until it finds a pod that isn't cut off.
 */
const DROPS_ARRIVALS = LOSS_PERCENT === '100' && !DELAY_MS
/** A loss has one hook, because a packet that passed two would have two chances to be dropped. */
const HOOKS = [
  ...(LOSS_PERCENT ? [] : [`INPUT -j ${IN}`, `FORWARD -j ${FROM}`, `FORWARD -j ${TO}`]),
  DROPS_ARRIVALS ? `PREROUTING -j ${IN}` : `POSTROUTING -j ${OUT}`,
]
const HOOKING = HOOKS.map((hook) => `-I ${hook}`)
const REMOVAL = [
  ...HOOKS.map((hook) => `-D ${hook}`),
  ...CHAINS.map((chain) => `-F ${chain}`),
  ...CHAINS.map((chain) => `-X ${chain}`),
]

/** Rules that apply `action` to each packet whose source or destination is outside the zone. */
function partitionRules(
  { version, local, spared }: Family,
  input: string,
  action: string,
): string[] {
  const zone = input.split(/\s+/)
  const inside = [...local, ...new Set([...own, ...zone].filter((one) => isIP(one) === version))]
  const ports = `${FIRST_PORT}:${FIRST_PORT + PORTS - 1}`
  return [
    ...inside.flatMap((one) => [`-A ${FROM} -s ${one} -j RETURN`, `-A ${TO} -d ${one} -j RETURN`]),
    `-A ${FROM} ${action}`,
    `-A ${TO} ${action}`,
    ...[...spared, `-p tcp --dport ${ports}`].map((match) => `-A ${IN} ${match} -j RETURN`),
    ...[...spared, `-p tcp --sport ${ports}`].map((match) => `-A ${OUT} ${match} -j RETURN`),
    `-A ${IN} -j ${FROM}`,
    `-A ${OUT} -j ${TO}`,
  ]
}

/**
 * The traffic between nodes that a loss leaves alone. The TCP ports are those of BGP, the API
 * server, the control plane's etcd and the kubelet. The rest are tunnels (VXLAN, Geneve, WireGuard,
 * IP in IP, IPsec), whose packets also pass the rules unwrapped.
 */
const BETWEEN_NODES = [
  ...[179, 443, '2379:2380', 6443, 10_250].flatMap((port) => [
    `-p tcp --dport ${port}`,
    `-p tcp --sport ${port}`,
  ]),
  ...[4789, 6081, 8472, '51820:51821', 51_871].map((port) => `-p udp --dport ${port}`),
  '-p 4',
  '-p 50',
]

/**
 * Rules that apply `action` to a share of the packets to or from the listed nodes and pods. Nodes
 * count, because pods may use their network, or be masqueraded by them.
 */
function lossRules({ version }: Family, input: string, action: string): string[] {
  const [nodes = [], pods = []] = input
    .split('\n')
    .map((line) => line.split(' ').filter((one) => isIP(one) === version))
  const share = Number(LOSS_PERCENT) / 100
  const chance = share < 1 ? `-m statistic --mode random --probability ${share} ` : ''
  const [list, side] = DROPS_ARRIVALS ? [IN, '-s'] : [OUT, '-d']
  // After -g, a packet that survives doesn't come back for the rest of the list.
  return [
    ...pods.map((one) => `-A ${list} ${side} ${one} -g ${TO}`),
    ...BETWEEN_NODES.map((match) => `-A ${list} ${match} -j RETURN`),
    ...nodes.map((one) => `-A ${list} ${side} ${one} -g ${TO}`),
    `-A ${TO} ${chance}${action}`,
  ]
}

/** Creates the chains, or empties them, and fills them. */
function rules(family: Family, input: string, action: string): string[] {
  return [
    ...CHAINS.map((chain) => `:${chain} - [0:0]`),
    ...(LOSS_PERCENT ? lossRules : partitionRules)(family, input, action),
  ]
}

/**
 * A match that the kernel ends by itself. Without it, a node whose program is killed would be lost
 * for good.
 */
function forSeconds(seconds: number): string {
  return `-m time --datestop ${new Date(Date.now() + seconds * 1000).toISOString().slice(0, 19)}`
}

let asked = 0

/**
 * Whether the pod was deleted: the API server then refuses its token. So the pod needs no rights.
 *
 * @throws if the API server doesn't answer
 */
function isDeleted(): Promise<boolean> {
  asked += 1
  return new Promise((resolve, reject) => {
    const options = {
      headers: { authorization: `Bearer ${readFileSync(TOKEN, 'utf8')}` },
      localPort: FIRST_PORT + ((process.pid + asked) % PORTS),
      agent: false,
      signal: AbortSignal.timeout(5000),
    }
    get(`${KUBERNETES_PORT.replace('tcp:', 'https:')}/api`, options, (answer) => {
      resolve(answer.resume().statusCode === 401)
    }).on('error', reject)
  })
}

/** This program ends with the holder, so that nobody takes the fault for active. */
async function startHolder(delayMs: string): Promise<void> {
  const holder = spawn('chroot', ['/proc/1/root', 'perl', '-e', HOLDER, QUEUE, delayMs], {
    stdio: ['pipe', 'pipe', 'inherit'],
    env: { PATH },
  })
  holder.on('exit', () => {
    console.error('a delay needs Perl, and a kernel with nfnetlink_queue')
    process.exit(IMPOSSIBLE)
  })
  await once(holder.stdout, 'data')
}

// The kubelet may kill the container two seconds after SIGTERM, so the rules go at once.
process.on('exit', () => {
  for (const family of families) apply(family, REMOVAL)
})
process.on('SIGTERM', () => process.exit())
try {
  writeFileSync('/proc/self/oom_score_adj', '-1000')
} catch {
  // The rules end by themselves also if this process is killed for lack of memory.
}
// A trial with rules that drop nothing.
for (const family of families) {
  const harmless = rules(family, '', `${forSeconds(0)} -j RETURN`)
  const error = apply(family, [...harmless, ...HOOKING]) ?? apply(family, REMOVAL)
  if (error === undefined) continue
  const matches = LOSS_PERCENT ? 'matches "time" and "statistic"' : 'match "time"'
  console.error(`it needs ${family.tool} with the ${matches}: ${error}`)
  process.exit(IMPOSSIBLE)
}
if (DELAY_MS) await startHolder(DELAY_MS)
// If the API server doesn't answer, the program fails here, because nobody could end the fault.
if (await isDeleted().catch(isDeleted)) process.exit()
writeFileSync(WAITS, '')
while (existsSync(WAITS)) await sleep(50)
// The kubelet has to tell that the file was removed.
if (!LOSS_PERCENT) await sleep(2000)

const endMs = performance.now() + Number(MAX_SECONDS) * 1000
const dropping = `${forSeconds(Number(MAX_SECONDS))} -j ${TARGET}`
let applied: string | undefined

/** Makes the rules fit the input. */
function followInput(): void {
  const input = readFileSync(INPUT, 'utf8')
  if (input === applied) return
  for (const family of families) {
    const hooking = applied === undefined ? HOOKING : []
    const error = apply(family, [...rules(family, input, dropping), ...hooking])
    if (error !== undefined) throw new Error(error)
  }
  applied = input
}

followInput()
setInterval(followInput, 100).unref()
do await sleep(1000)
while (performance.now() < endMs && !(await isDeleted().catch(() => false)))
process.exit()
