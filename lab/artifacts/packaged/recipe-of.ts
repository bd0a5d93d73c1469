import { chmod, mkdir, readdir, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'

import { mmdebstrap } from '../mmdebstrap.ts'
import { OciLayout } from '../oci-layout.ts'
import type { BuildContext, Recipe } from '../recipe.ts'
import { placeFiles } from '../recipes/cassandra-parts.ts'
import { DEBIAN_SUITES } from '../versions.ts'
import { installNpm } from './install-npm.ts'
import type { PackagedImage } from './packaged-image.ts'

const CONDA = '/opt/conda'

/** Files that no server reads: tar patterns, from the root. */
const NOT_PACKED: readonly string[] = [
  ...['doc', 'man', 'info', 'locale', 'lintian', 'bug'].map((name) => `usr/share/${name}`),
  ...['include', 'conda-meta', 'lib/*.a', 'share/doc', 'share/man'].map(
    (name) => `opt/conda/${name}`,
  ),
  // These tell of the machine that built the image.
  ...['apt', 'hostname', 'resolv.conf'].map((name) => `etc/${name}`),
  'var/cache',
  'var/lib/apt',
  'var/lib/dpkg',
  'proc',
  'sys',
  'dev',
]

/** The recipe that builds an image from its packages. */
export function recipeOf(image: PackagedImage): Recipe {
  return {
    name: `${image.name}-image`,
    purpose: `${image.name} image`,
    dependsOn: [],
    sources: [
      'lab/artifacts/packaged/recipe-of.ts',
      'lab/artifacts/recipes/cassandra-parts.ts',
      'lab/artifacts/mmdebstrap.ts',
      'lab/artifacts/oci-layout.ts',
      ...(image.npm
        ? [
            'lab/artifacts/packaged/install-npm.ts',
            'lab/artifacts/recipes/node-executable.ts',
            `lab/artifacts/images/${image.npm.folder}`,
          ]
        : []),
      ...Object.keys(image.files ?? {}).map((path) => `lab/artifacts/images/${path}`),
    ],
    parameters: { image, suite: DEBIAN_SUITES.node },
    tools: {
      mmdebstrap: 'Debian package mmdebstrap',
      tar: 'Debian package tar',
      ...(image.conda && {
        micromamba: 'package manager of conda-forge, one file: mamba.readthedocs.io',
      }),
    },
    async build(context: BuildContext): Promise<void> {
      const root = join(context.scratchDir, 'root')
      context.step('installing packages')
      await installDebian(context, root, image)
      if (image.conda) await installConda(context, root, image.conda)
      if (image.npm) await installNpm(context, root, image.npm)
      await placeFiles(root, image.files ?? {})
      for (const command of image.commands ?? []) {
        await context.run(['chroot', root, '/bin/bash', '-ec', command])
      }
      context.step('packing the image')
      const layout = await OciLayout.create(context)
      const layer = await layout.addLayer(root, NOT_PACKED)
      await layout.addImage(image.names, [layer], image.config, image.standsBehind)
      await layout.finish()
    },
  }
}

async function installDebian(
  context: BuildContext,
  root: string,
  { debian = [], account }: PackagedImage,
): Promise<void> {
  const options = ['--variant=essential', '--dpkgopt=force-unsafe-io']
  if (account) {
    // Before the packages, which would give the account other ids.
    const { name, uid, gid, home } = account
    options.push(
      `--essential-hook=echo '${name}:x:${uid}:${gid}::${home}:/bin/bash' >> "$1/etc/passwd"`,
      `--essential-hook=echo '${name}:x:${gid}:' >> "$1/etc/group"`,
    )
  }
  await mmdebstrap(context, root, DEBIAN_SUITES.node.version, ['netbase', ...debian], options)
  if (!account) return
  // A server's package leaves its first database there.
  const home = join(root, account.home)
  await rm(home, { recursive: true, force: true })
  await mkdir(home, { recursive: true })
  await chmod(home, 0o1777)
}

async function installConda(
  context: BuildContext,
  root: string,
  { packages, programs }: NonNullable<PackagedImage['conda']>,
): Promise<void> {
  await context.run(
    [
      'micromamba',
      'create',
      '--yes',
      `--prefix=${join(root, CONDA)}`,
      `--relocate-prefix=${CONDA}`,
      '--override-channels',
      '--channel=conda-forge',
      ...packages,
    ],
    { env: { MAMBA_ROOT_PREFIX: join(context.scratchDir, 'mamba') } },
  )
  const bin = join(root, CONDA, 'bin')
  for (const name of await readdir(bin)) {
    if (!programs.includes(name)) await rm(join(bin, name), { recursive: true })
  }
  for (const name of programs) await symlink(`${CONDA}/bin/${name}`, join(root, 'usr/bin', name))
}
