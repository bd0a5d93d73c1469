import { copyFile, cp, mkdir, readdir, readlink, rename, rm } from 'node:fs/promises'
import { existsSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'

import type { BuildContext, Recipe } from '../recipe.ts'
import { TARGET } from '../target.ts'
import { fetchCondaPackage } from '../tools/conda-package.ts'
import { DEBIAN_TOOLS, fetchDebianFiles } from '../tools/debian-files.ts'

/** By their folder in the artifact. `home` is the part of the package that is kept. */
const PACKAGES = {
  8: {
    name: 'openjdk',
    version: '8.0.472',
    build: 'h4d9bdce_0',
    sha256: 'e59d670ce17e1b7aefd336f183690a1782d613070b1cf00bfb2ec66761651cc8',
    home: 'jre',
  },
  17: {
    name: 'openjdk',
    version: '17.0.18',
    build: 'ha668962_0',
    sha256: '0462c2a4ada21b2428410d8a27cb125b0bbeb29cccc07e69f66ba41587f88ee9',
    home: 'lib/jvm',
  },
  maven: {
    name: 'maven',
    version: '3.9.16',
    build: 'ha770c72_0',
    sha256: '47251ad1bf1dd44ecc72f088ef12423af355eea717f92236708608b5809b3c61',
    home: 'opt/maven',
  },
} as const

/** Parts of a JDK that a JRE lacks. */
const UNUSED = ['17/jmods', '17/include', '17/lib/src.zip']

/** The last stable release of Debian that has Java 17. */
const DEBIAN_SUITE = 'bookworm'

const HAS_BOTH = TARGET.java === 'conda-forge'

/** From conda-forge where possible, because only Debian's unstable release has both Javas, and it changes daily. */
export const java: Recipe = {
  name: 'java',
  purpose: `OpenJDK ${HAS_BOTH ? '8 and 17' : '17'}, Maven ${PACKAGES.maven.version}`,
  dependsOn: [],
  sources: ['lab/artifacts/recipes/java.ts'],
  parameters: {},
  tools: { micromamba: 'client of conda-forge', ...DEBIAN_TOOLS },
  async build(context: BuildContext): Promise<void> {
    for (const [folder, wanted] of Object.entries(
      HAS_BOTH ? PACKAGES : { maven: PACKAGES.maven },
    )) {
      const prefix = await fetchCondaPackage(context, wanted)
      await rename(join(prefix, wanted.home), join(context.outDir, folder))
    }
    if (!HAS_BOTH) await fromDebian(context, join(context.outDir, '17'))
    for (const path of UNUSED)
      await rm(join(context.outDir, path), { recursive: true, force: true })
  },
}

/** Debian keeps Java's settings in /etc. They replace their links, so that the folder is complete. */
async function fromDebian(context: BuildContext, home: string): Promise<void> {
  const root = await fetchDebianFiles(context, DEBIAN_SUITE, 'openjdk-17-jre-headless', TARGET)
  await rename(join(root, `usr/lib/jvm/java-17-openjdk-${TARGET.name}`), home)
  for (const entry of await readdir(home, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    const link = entry.isSymbolicLink() ? await readlink(path) : ''
    if (!isAbsolute(link)) continue
    await rm(path)
    if (existsSync(join(root, link))) await copyFile(join(root, link), path)
  }
}

/** Copies a Java into a layer, with only the programs that a JRE has. */
export async function placeJava(
  context: BuildContext,
  version: '8' | '17',
  home: string,
): Promise<void> {
  await mkdir(home, { recursive: true })
  await cp(join(context.input('java'), version), home, {
    recursive: true,
    verbatimSymlinks: true,
    filter: (path) => !/\/17\/bin\/(?!(java|keytool)$)[^/]+$/.test(path),
  })
}
