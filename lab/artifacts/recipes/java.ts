import { cp, mkdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'

import type { BuildContext, Recipe } from '../recipe.ts'
import { fetchCondaPackage } from '../tools/conda-package.ts'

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

/** From conda-forge, because only Debian's unstable release has both Javas, and it changes daily. */
export const java: Recipe = {
  name: 'java',
  purpose: `OpenJDK 8 and 17, Maven ${PACKAGES.maven.version}`,
  dependsOn: [],
  sources: ['lab/artifacts/recipes/java.ts'],
  parameters: {},
  tools: { micromamba: 'client of conda-forge' },
  async build(context: BuildContext): Promise<void> {
    for (const [folder, wanted] of Object.entries(PACKAGES)) {
      const prefix = await fetchCondaPackage(context, wanted)
      await rename(join(prefix, wanted.home), join(context.outDir, folder))
    }
    for (const path of UNUSED)
      await rm(join(context.outDir, path), { recursive: true, force: true })
  },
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
