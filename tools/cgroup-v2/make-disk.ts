/**
 * Makes the guest's disk in the folder that its argument names. The disk has a new Debian, this
 * checkout, and the lab's artifacts, all for the architecture of `ZONEFALL_BUILD_FOR`.
 */
import { copyFile, mkdir, realpath, symlink, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { PACKED_KEYS } from '../../lab/artifacts/cache-key.ts'
import { Cache } from '../../lab/artifacts/cache.ts'
import {
  ensureArtifacts,
  labKeys,
  packedKeys,
  pruneArtifacts,
} from '../../lab/artifacts/ensure-artifacts.ts'
import { BUILT_ON_DEMAND } from '../../lab/artifacts/recipe-names.ts'
import { placeNode } from '../../lab/artifacts/recipes/node-executable.ts'
import { runCommand } from '../../lab/artifacts/run-command.ts'
import { sealPaths } from '../../lab/artifacts/seal.ts'
import { TARGET } from '../../lab/artifacts/target.ts'
import { runWithin } from '../../lab/std/run.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { ensureDebian } from './guest-debian.ts'
import { BASE_IMAGE_FILE, CHECKOUT, filesIn, PACKAGE } from './guest-files.ts'

const TSC = join(INSTALL_ROOT, 'node_modules/.bin/tsc')
/** The guest has the layout of the package: its code and the code's own files are in `dist`. */
const IN_PACKAGE = ['examples', 'manifests', 'scenarios', 'package.json', 'package-lock.json']
const IN_DIST = ['lib', 'lab', 'manifests', 'package.json']
/** A container needs neither the kernel nor Docker. */
const NOT_IN_IMAGE = ['boot', 'usr/lib/modules', 'usr/*bin/docker*', 'usr/bin/containerd*']

const SERVICE = `[Unit]
After=multi-user.target docker.service udisks2.service
Wants=multi-user.target udisks2.service
[Service]
User=root
Environment=NODE_COMPILE_CACHE=/var/cache/node
WorkingDirectory=${PACKAGE}
ExecStart=/usr/local/bin/node dist/tools/cgroup-v2/serve-calls.js
StandardOutput=journal+console
TasksMax=infinity
ExecStopPost=reboot -ff
`

const run = runWithin(30 * 60_000, process.env)
const ours = (names: readonly string[]): string[] => names.map((name) => join(INSTALL_ROOT, name))

const folder = process.argv[2] ?? ''
const root = join(folder, 'root')
/** Apart from the host's, where tests take any build of a program that they find. */
const cache = new Cache(join(new Cache().root, 'guest'))

/** Returns the folders and seals of the artifacts. */
async function buildArtifacts(debian: string): Promise<string[]> {
  // Maven runs on the guest's Java, which needs the guest's libraries.
  const prefix = join(folder, 'libraries')
  await mkdir(prefix)
  await symlink(join(debian, 'usr/lib'), join(prefix, 'lib'))
  process.env['QEMU_LD_PREFIX'] = prefix
  await ensureArtifacts({ onDemand: ['etcd-image'], cache })
  await pruneArtifacts({ cache })
  return [...labKeys()]
    .filter(([name]) => name === 'etcd-image' || !BUILT_ON_DEMAND.includes(name))
    .map(([name, key]) => cache.pathOf(name, key))
    .flatMap((path) => [path, sealPaths(path).seal])
}

async function addNode(): Promise<void> {
  const log = join(folder, 'node.log')
  await placeNode(
    {
      scratchDir: folder,
      step: () => undefined,
      run: (command, how) => runCommand(command, log, how),
    },
    join(root, 'usr/local/bin/node'),
  )
  const npm = dirname(dirname(await realpath(await run`sh -c ${'command -v npm'}`)))
  await run`cp -aT ${npm} ${root}/usr/local/lib/npm`
  await symlink('../lib/npm/bin/npm-cli.js', join(root, 'usr/local/bin/npm'))
}

async function addPackage(): Promise<void> {
  const [home, dist] = [join(root, PACKAGE), join(root, PACKAGE, 'dist')]
  await run`mkdir -p ${dist} ${home}/lib/cli`
  await run`cp -a ${ours(IN_PACKAGE)} ${home}`
  await run`cp -a ${ours(['lib/cli/bin.js', 'lib/cli/find-node.js'])} ${home}/lib/cli`
  await run`cp -a ${ours(IN_DIST)} ${dist}`
  await run`find ${dist} -name ${'*.ts'} -delete`
  // In the guest, Node would need minutes to strip the types.
  await run`${TSC} -p ${import.meta.dirname}/tsconfig.guest.json --outDir ${dist}`
  await writeFile(join(dist, PACKED_KEYS), packedKeys())
  // This also fills the cache from which the container's image installs.
  const options = [`--cpu=${TARGET.node}`, '--ignore-scripts', `--cache=${root}/root/.npm`]
  await run`npm ci --no-audit --prefix ${home} ${options}`
}

const debian = await ensureDebian(cache)
const artifacts = await buildArtifacts(debian)
const { disk, kernel, initrd } = filesIn(folder)
await copyFile(join(debian, 'vmlinuz'), kernel)
await copyFile(join(debian, 'initrd.img'), initrd)
await mkdir(root)
await run`mkfs.ext4 -q ${disk} 30G`
// `mkfs.ext4 -d` would round the times of files, and so break the artifacts' seals.
await run`mount -o loop ${disk} ${root}`
try {
  await run`cp -aT ${debian} ${root}`
  await addNode()
  await addPackage()
  const excluded = [...NOT_IN_IMAGE, 'project', BASE_IMAGE_FILE.slice(1)].map(
    (path) => `--exclude=./${path}`,
  )
  await run`tar --create --file ${join(root, BASE_IMAGE_FILE)} --directory ${root} ${excluded} .`
  await run`mkdir -p ${root}/root/.cache/zonefall ${join(root, CHECKOUT)}`
  await run`cp -a ${artifacts} ${root}/root/.cache/zonefall`
  await run`tar --create --directory ${INSTALL_ROOT} --exclude-from ${INSTALL_ROOT}/.dockerignore --exclude node_modules . | tar --extract --directory ${join(root, CHECKOUT)}`
  await writeFile(join(root, 'etc/systemd/system/calls.service'), SERVICE)
  // A lab that boots meanwhile keeps a copy of the mount, and `umount` would then write nothing out.
  await run`mount -o remount,ro ${root}`
} finally {
  await run`umount ${root}`
}
