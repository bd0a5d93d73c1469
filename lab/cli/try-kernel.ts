/** Tries what the lab needs of the kernel. Each try has its own namespace, so it leaves nothing. */
import { spawnSync } from 'node:child_process'
import { mkdir, mkdtempDisposable } from 'node:fs/promises'
import { join } from 'node:path'
import { LabRefusal } from '../std/lab-error.ts'
import { PRIVILEGED } from '../std/other-ways.ts'

/** A rule for each expression of kube-proxy (kubernetes, pkg/proxy/nftables/proxier.go). */
const PROXY_RULES = `table ip trial {
  set clients { type ipv4_addr; flags dynamic,timeout; timeout 1m; }
  map services { type ipv4_addr . inet_proto . inet_service : verdict; }
  chain endpoint {
    update @clients { ip saddr }
    meta l4proto tcp dnat to 127.0.0.1:1
  }
  chain before {
    type nat hook prerouting priority -100;
    ip daddr . meta l4proto . th dport vmap @services
    fib daddr type local mark set mark or 1
    numgen random mod 1 vmap { 0 : goto endpoint }
  }
  chain after { type nat hook postrouting priority 100; masquerade fully-random; }
  chain refuse { type filter hook input priority 0; ct state new reject; }
}`

/** What the command says if it fails. */
function failureOf(unshare: readonly string[], cwd?: string): string | undefined {
  const options = { cwd, encoding: 'utf8', timeout: 60_000 } as const
  const { status, stderr, error } = spawnSync('unshare', unshare, options)
  return status === 0
    ? undefined
    : (error?.message ?? stderr.trim().split('\n', 2).join(' ').replaceAll(/\s+/g, ' '))
}

export function tryNamespaces(): string {
  const failure = failureOf([
    '--mount',
    '--pid',
    '--net',
    '--uts',
    '--ipc',
    '--fork',
    '--mount-proc',
    'true',
  ])
  if (failure === undefined) return 'can be made'
  throw new LabRefusal(`the lab can't make its namespaces: ${failure}`, { hint: PRIVILEGED })
}

/** @param variable the one that moves this folder */
export async function tryOverlay(folder: string, variable: string): Promise<void> {
  await mkdir(folder, { recursive: true })
  await using trial = await mkdtempDisposable(join(folder, '.overlay-'))
  // On some file systems, the mount succeeds but is read-only.
  const script =
    'mkdir l u w m && mount -t overlay overlay -o lowerdir=l,upperdir=u,workdir=w m && : > m/file'
  if (failureOf(['--mount', 'sh', '-c', script], trial.path) === undefined) return
  throw new LabRefusal(`the lab can't mount an overlay in ${folder}`, {
    hint: `In a container, this folder needs a volume. Or set ${variable} to a folder on ext4 or XFS.`,
  })
}

export function tryNetwork(rules: string = PROXY_RULES): string {
  const script =
    'ip link add one type bridge && ip link add two type veth peer name three && nft "$0"'
  const failure = failureOf(['--net', 'sh', '-c', script, rules])
  if (failure === undefined) return "bridges, veth pairs and kube-proxy's nftables rules work"
  throw new LabRefusal(`the kernel refuses a part of the lab's network: ${failure}`, {
    hint: 'Use a kernel with bridge, veth and all modules of nftables, as Debian and Ubuntu have. On WSL2, try `wsl --update`.',
  })
}
