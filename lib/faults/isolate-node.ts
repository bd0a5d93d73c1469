/**
 * The program of a privileged pod that cuts its node off from everything outside its zone, until
 * the pod is deleted or the time is up. `isolated-nodes.ts` starts it. It uses the node's own
 * iptables, which fits the node's kernel.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'

const { MAX_SECONDS = '0', KUBERNETES_PORT = '' } = process.env
const TOKEN = '/var/run/secrets/kubernetes.io/serviceaccount/token'
/** The node is cut off when somebody removes this file. */
const WAITS = '/tmp/waits'
/** By then, this file has the addresses of the zone's nodes and pods. */
const INPUT = '/tmp/input'
/** The exit code for a node on which the fault is impossible. */
const IMPOSSIBLE = 3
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
      env: { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' },
    },
  )
  return status === 0 ? undefined : stderr || String(error)
}

const CHAINS = ['FROM', 'TO', 'IN', 'OUT'].map((name) => `${CHAIN}-${name}`)
const [FROM, TO, IN, OUT] = CHAINS
const HOOKS = [`INPUT -j ${IN}`, `FORWARD -j ${FROM}`, `FORWARD -j ${TO}`, `POSTROUTING -j ${OUT}`]
const REMOVAL = [
  ...HOOKS.map((hook) => `-D ${hook}`),
  ...CHAINS.map((chain) => `-F ${chain}`),
  ...CHAINS.map((chain) => `-X ${chain}`),
]

/** Rules that apply `action` to each packet whose source or destination is outside the zone. */
function rules(
  { version, local, spared }: Family,
  zone: readonly string[],
  action: string,
): string[] {
  const inside = [...local, ...new Set([...own, ...zone].filter((one) => isIP(one) === version))]
  const ports = `${FIRST_PORT}:${FIRST_PORT + PORTS - 1}`
  return [
    ...CHAINS.map((chain) => `:${chain} - [0:0]`),
    ...inside.flatMap((one) => [`-A ${FROM} -s ${one} -j RETURN`, `-A ${TO} -d ${one} -j RETURN`]),
    `-A ${FROM} ${action}`,
    `-A ${TO} ${action}`,
    ...[...spared, `-p tcp --dport ${ports}`].map((match) => `-A ${IN} ${match} -j RETURN`),
    ...[...spared, `-p tcp --sport ${ports}`].map((match) => `-A ${OUT} ${match} -j RETURN`),
    `-A ${IN} -j ${FROM}`,
    `-A ${OUT} -j ${TO}`,
    ...HOOKS.map((hook) => `-I ${hook}`),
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
  const error =
    apply(family, rules(family, [], `${forSeconds(0)} -j RETURN`)) ?? apply(family, REMOVAL)
  if (error === undefined) continue
  console.error(`it needs ${family.tool} with the match "time": ${error}`)
  process.exit(IMPOSSIBLE)
}
// If the API server doesn't answer, the program fails here, because nobody could end the fault.
if (await isDeleted().catch(isDeleted)) process.exit()
writeFileSync(WAITS, '')
while (existsSync(WAITS)) await sleep(50)
// The kubelet has to tell that the file was removed.
await sleep(2000)

const zone = readFileSync(INPUT, 'utf8').split(/\s+/)
const endMs = performance.now() + Number(MAX_SECONDS) * 1000
for (const family of families) {
  const error = apply(family, rules(family, zone, `${forSeconds(Number(MAX_SECONDS))} -j DROP`))
  if (error !== undefined) throw new Error(error)
}
do await sleep(1000)
while (performance.now() < endMs && !(await isDeleted().catch(() => false)))
