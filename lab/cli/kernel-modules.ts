import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import type { BootEvent } from '../daemon/config.ts'
import { LabRefusal } from '../std/lab-error.ts'

const hasFileSystem = (name: string): boolean =>
  readFileSync('/proc/filesystems', 'utf8').split(/\s+/).includes(name)

/**
 * br_netfilter turns these on in every network namespace. On the host, they send the traffic of its
 * bridges through its firewall, which then may cut off its virtual machines.
 */
const BRIDGE_SWITCHES = ['iptables', 'ip6tables', 'arptables'].map(
  (firewall) => `net/bridge/bridge-nf-call-${firewall}`,
)

/** What a lab needs of the kernel, and how to tell that it is loaded or built in. */
const MODULES: Readonly<Record<string, () => boolean>> = {
  overlay: () => hasFileSystem('overlay'),
  ext4: () => hasFileSystem('ext4'),
  loop: () => /\bloop$/m.test(readFileSync('/proc/devices', 'utf8')),
  // Without it, a pod gets no answer from a Service whose pod is on the same node.
  br_netfilter: () => existsSync('/proc/sys/net/bridge/bridge-nf-call-iptables'),
}

export function unloadedModules(): string[] {
  return Object.entries(MODULES).flatMap(([name, isLoaded]) => (isLoaded() ? [] : name))
}

/** @throws LabRefusal if the kernel lacks one, even as a module */
export function checkModules(): string {
  const unloaded = unloadedModules()
  for (const name of unloaded) modprobe(name, '--dry-run')
  if (unloaded.length === 0) return Object.keys(MODULES).join(', ')
  return `the lab will load ${unloaded.join(', ')}`
}

/** @throws LabRefusal if one can't be loaded */
export function loadModules(onEvent: (event: BootEvent) => void): void {
  const unloaded = unloadedModules()
  if (unloaded.length === 0) return
  const text = `The lab will load kernel modules: ${unloaded.join(', ')}.`
  onEvent({ step: 'notice', state: 'end', text, elapsedMs: 0 })
  for (const name of unloaded) {
    modprobe(name)
    // The lab's namespaces are made later, and start with the switches on.
    if (name === 'br_netfilter') {
      for (const path of BRIDGE_SWITCHES) writeFileSync(`/proc/sys/${path}`, '0')
    }
  }
}

function modprobe(name: string, ...options: string[]): void {
  if (spawnSync('modprobe', [...options, name]).status === 0) return
  const settings = BRIDGE_SWITCHES.map((path) => `${path.replaceAll('/', '.')}=0`)
  const andThen = name === 'br_netfilter' ? ` && sysctl -w ${settings.join(' ')}` : ''
  throw new LabRefusal(`the kernel has no ${name}`, {
    hint: `Try \`modprobe ${name}${andThen}\`. For a lab in a container, do that on the host.`,
  })
}
