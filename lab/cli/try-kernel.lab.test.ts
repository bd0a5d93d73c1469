import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { $, type ProcessOutput } from 'zx/core'
import { tryNetwork } from './try-kernel.ts'

const MAIN = join(import.meta.dirname, 'main.ts')

/** Runs Node in an empty folder, after a script that has its own mounts. */
async function nodeAfter(script: string, ...args: string[]): Promise<ProcessOutput> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-host-'))
  const shell = $({ cwd: folder.path, quiet: true, nothrow: true })
  return await shell`unshare --mount sh -ec ${`${script} "$@"`} sh ${process.execPath} ${args}`
}

it.for(['XDG_STATE_HOME', 'XDG_CACHE_HOME'])(
  'asks for a volume if %s is on an overlay',
  async (variable) => {
    const script = `mkdir l u w m; mount -t overlay overlay -o lowerdir=l,upperdir=u,workdir=w m; ${variable}=$PWD/m`
    const advice = `needs a volume. Or set ${variable}`
    expect((await nodeAfter(script, MAIN, 'check')).stdout).toContain(advice)
    const { exitCode, stderr } = await nodeAfter(script, MAIN, '--name', 'on-overlay', 'up')
    expect([exitCode, stderr]).toEqual([3, expect.stringContaining(advice)])
  },
)

it('refuses a root that may make no namespaces', async () => {
  const { stdout } = await nodeAfter('setpriv --bounding-set=-sys_admin', MAIN, 'check')
  expect(stdout).toContain('"check":"namespaces","state":"problem"')
})

it.for([
  ['off if the lab loads br_netfilter', 'mount -t tmpfs none /proc/sys/net/bridge;', '0'],
  ['on if the host has loaded it', '', '1'],
])("leaves the firewall for the host's bridges %s", async ([, hide, value]) => {
  // A network namespace stands for the host. In it, modprobe uncovers the module's real switches.
  const script = `printf '#!/bin/sh\\numount /proc/sys/net/bridge' > modprobe; chmod +x modprobe
    PATH=$PWD:$PATH unshare --net sh -ec '${hide} "$@"
      cat /proc/sys/net/bridge/bridge-nf-call-*
      unshare --net cat /proc/sys/net/bridge/bridge-nf-call-iptables' sh`
  const program = '(await import(process.argv[1])).loadModules(() => {})'
  const module = join(import.meta.dirname, 'kernel-modules.ts')
  const { stdall } = await nodeAfter(script, '-e', program, module)
  // The last one is that of a new namespace, such as a node's.
  expect(stdall.trim().split('\n')).toEqual([value, value, value, '1'])
})

it('names a rule that the kernel refuses', () => {
  expect(tryNetwork()).toContain('work')
  const rules = 'table ip t { chain c { type filter hook input priority 0; masquerade; }; }'
  expect(() => tryNetwork(rules)).toThrow(/not supported.*masquerade/)
})

it('attaches a volume although /dev lacks its loop device', async () => {
  const script =
    'truncate -s 1M disk; mount -t tmpfs none /dev; mknod /dev/null c 1 3; mknod /dev/loop-control c 10 237;'
  const program = `const { LoopDevice } = await import(process.argv[1])
    console.log((await LoopDevice.attach('disk')).path)`
  const { stdall } = await nodeAfter(
    script,
    '-e',
    program,
    join(import.meta.dirname, '../ebs/loop-device.ts'),
  )
  expect(stdall).toMatch(/^\/dev\/loop\d+$/m)
})
