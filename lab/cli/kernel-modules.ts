import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import type { BootEvent } from '../daemon/config.ts'
import { LabRefusal } from '../std/lab-error.ts'

const hasFileSystem = (name: string): boolean =>
  readFileSync('/proc/filesystems', 'utf8').split(/\s+/).includes(name)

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
  for (const name of unloaded) modprobe(name)
}

function modprobe(name: string, ...options: string[]): void {
  if (spawnSync('modprobe', [...options, name]).status === 0) return
  throw new LabRefusal(`the kernel has no ${name}`, {
    hint: `Try \`modprobe ${name}\`. For a lab in a container, do that on the host.`,
  })
}
