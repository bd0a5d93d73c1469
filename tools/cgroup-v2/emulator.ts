import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { ensureHostPackages } from '../../lab/artifacts/host-packages.ts'
import { run } from '../../lab/std/run.ts'
import { ARM64 } from '../../lib/base/model/architectures.ts'

export const QEMU = `qemu-system-${ARM64.machine}`

const FORMATS = '/proc/sys/fs/binfmt_misc'
const FORMAT = `qemu-${ARM64.machine}`

/** Installs QEMU, and lets the kernel run programs for arm64 with it until the next reboot. */
export async function ensureEmulator(): Promise<void> {
  await ensureHostPackages({
    packages: {
      'qemu-system-arm': QEMU,
      'qemu-user-static': `${FORMAT}-static`,
      'device-tree-compiler': 'fdtput',
    },
  })
  if (!existsSync(`${FORMATS}/register`)) await run`mount -t binfmt_misc binfmt_misc ${FORMATS}`
  if (existsSync(`${FORMATS}/${FORMAT}`)) return
  await writeFile(`${FORMATS}/register`, await readFile(`/usr/lib/binfmt.d/${FORMAT}.conf`))
}
