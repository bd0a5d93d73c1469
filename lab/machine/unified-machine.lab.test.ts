import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import { ensureArtifacts } from '../artifacts/ensure-artifacts.ts'
import { runWithin } from '../std/run.ts'
import { borrowCgroupV2 } from '../testing/borrow-cgroup-v2.ts'
import { UnifiedHierarchy } from './unified-hierarchy.ts'

const CGROUP = `zonefall-machine-test-${process.pid}`
const SCRIPT = join(import.meta.dirname, '../testing/machine-on-v2.ts')
// Imitates a host like Debian 12 or Fedora in a mount namespace. The existing mount is moved,
// because a new one would change the mount options on the whole host.
const ALONE = ['--mount', '--pid', '--fork', '--kill-child=SIGKILL', '--mount-proc']
const ENTER = `mkdir "$0/top" && mount --bind "$1" "$0/top" && umount -R /sys/fs/cgroup &&
mount --bind "$0/top" /sys/fs/cgroup && umount "$0/top" &&
mount -t tmpfs run /run && mkdir /run/netns && shift && exec "$@"`
let folder = ''
let root = ''

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'zonefall-v2-'))
  const borrowed = await borrowCgroupV2()
  root = borrowed.root
  return async () => {
    await new UnifiedHierarchy(root).remove(CGROUP)
    await borrowed.giveBack()
    await rm(folder, { recursive: true, force: true })
  }
})

it('boots on cgroup v2 alone, runs a container, and leaves nothing however it ends', async () => {
  const { nodeRootfs } = await ensureArtifacts({ only: ['node-rootfs'] })
  const what = [join(folder, 'i-1'), nodeRootfs, CGROUP]
  const enter = ['bash', '-c', ENTER, folder, root]
  const patiently = runWithin(120_000)
  const said = await patiently`unshare ${ALONE} ${enter} ${process.execPath} ${SCRIPT} ${what}`
  const boot = {
    init: '0::/system',
    fileSystem: 'cgroup2fs',
    mounts: '1',
    top: 'kubepods/ system/',
    inTop: '',
    containerd: 'up',
    container: expect.stringMatching(/0::\/$/),
    inContainer: true,
    isOn: false,
    left: [],
  }
  expect(JSON.parse(said)).toMatchObject({ version: 2, boots: [boot, boot] })
})
