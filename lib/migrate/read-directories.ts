import { posix } from 'node:path'
import { z } from 'zod'
import { shellWord } from '../base/std/shell-word.ts'
import { isInside } from '../cluster/kube/mounts.ts'

export const directorySchema = z.object({
  role: z.enum(['data', 'commit log']),
  /** Without symbolic links. */
  path: z.string(),
  /** Its path from the top of its file system. */
  inVolume: z.string(),
  fsType: z.string(),
  owner: z.number(),
  /** The EBS volume that has this file system, and nothing else. */
  volumeId: z.string().optional(),
  /** Why no pod can get it: `is on the partition /dev/nvme1n1p1`. Without either, it is unknown. */
  obstacle: z.string().optional(),
})
export type Directory = z.infer<typeof directorySchema>
export type NamedDirectory = Pick<Directory, 'role' | 'path'>

/** A volume other than the root volume, with the name under which it was attached. */
export interface Attached {
  readonly id: string
  readonly device: string
}

/**
 * Prints where some directories really are, and the disks and mounts of a process. On Nitro, a disk's
 * serial number is its volume's id. On Xen, `sdf` appears as `xvdf`.
 */
export function directoriesScript(
  pid: string,
  named: readonly NamedDirectory[],
  volumes: readonly Attached[],
): string {
  const names = volumes.flatMap(({ id, device }) => {
    const letters = posix.basename(device).replace(/^(sd|xvd)/, '')
    return ['sd', 'xvd'].map((prefix) => `named ${shellWord(id)} ${shellWord(prefix + letters)}`)
  })
  return `named() { [ ! -b "/dev/$2" ] || printf 'disk\\t%d:%d\\t%s\\n' $(stat -Lc '0x%t 0x%T' "/dev/$2") "$1"; }
${names.join('\n')}
for disk in /sys/dev/block/*; do
  what=$(cat "$disk/device/serial" 2> /dev/null)
  [ ! -e "$disk/partition" ] || what=partition
  [ ! -d "$disk/md" ] || what=md
  [ ! -d "$disk/dm" ] || what=dm
  [ -z "$what" ] || printf 'disk\\t%s\\t%s\\n' "\${disk##*/}" "$what"
done
sed 's/^/mount\\t/' /proc/${shellWord(pid)}/mountinfo
for path in ${named.map(({ path }) => shellWord(path)).join(' ')}; do
  real=$(readlink -e "$path") || exit
  printf 'directory\\t%s\\t%s\\t%s\\n' "$real" "$(stat -c %u "$real")" \\
    "$(find "$real" -maxdepth 2 -type l -xtype d -print -quit 2> /dev/null)"
done`
}

const UNMOVABLE: Readonly<Record<string, string>> = {
  partition: 'the partition',
  md: 'the RAID',
  dm: 'the LVM or dm-crypt device',
}

/** Reads the output of `directoriesScript`; undefined if it is incomplete. */
export function parseDirectories(
  output: string,
  named: readonly NamedDirectory[],
  volumes: readonly Attached[],
): Directory[] | undefined {
  const lines = output.split('\n').map((line) => line.split('\t'))
  const rows = (kind: string): string[][] =>
    lines.filter(([first]) => first === kind).map((row) => row.slice(1))
  const disks = new Map(
    rows('disk').map(([number, what = '']) => [number, what.trim().replace(/^vol-?/, 'vol-')]),
  )
  const mounts = rows('mount').map(([line = '']) => parseMount(line))
  const found = rows('directory')
  const areAllKnown = volumes.every(({ id }) => [...disks.values()].includes(id))
  const directories = named.flatMap(({ role }, index): Directory[] => {
    const [path = '', owner, link = ''] = found[index] ?? []
    // Of two mounts at one place, the later one hides the other.
    const mount = mounts
      .toSorted((a, b) => a.point.length - b.point.length)
      .findLast(({ point }) => isInside(path, point))
    if (path === '' || !mount) return []
    const { fsType, source } = mount
    const inVolume = posix.join(mount.root, posix.relative(mount.point, path))
    const known = { role, path, inVolume, fsType, owner: Number(owner) }
    const inner = mounts.find(
      ({ point }) => isInside(point, path) && !found.some(([one = '']) => isInside(one, point)),
    )
    const away = link || inner?.point
    if (away) return [{ ...known, obstacle: `contains the link or mount ${away}` }]
    const disk = disks.get(mount.number)
    if (volumes.some(({ id }) => id === disk)) return [{ ...known, volumeId: disk }]
    if (mount.point === '/') return [{ ...known, obstacle: 'is on the root volume' }]
    if (disk === undefined && !areAllKnown) return [known]
    const kind = UNMOVABLE[disk ?? '']
    const where = kind ? `${kind} ${source}` : `${source}, which is no EBS data volume`
    return [{ ...known, obstacle: `is on ${where}` }]
  })
  return directories.length === named.length ? directories : undefined
}

/** A line of `/proc/PID/mountinfo`. */
function parseMount(
  line: string,
): Record<'number' | 'root' | 'point' | 'fsType' | 'source', string> {
  const words = line.split(' ').map((word) => word.replaceAll(String.raw`\040`, ' '))
  const [number = '', root = '', point = ''] = words.slice(2)
  const [fsType = '', source = ''] = words.slice(words.indexOf('-') + 1)
  return { number, root, point, fsType, source }
}
