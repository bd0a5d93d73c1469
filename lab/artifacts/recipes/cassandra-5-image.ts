import { chmod, mkdir, readdir, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'

import { REPOSITORY } from '../cache-key.ts'
import { IMAGES } from '../image-names.ts'
import { OciLayout } from '../oci-layout.ts'
import type { BuildContext, Recipe } from '../recipe.ts'
import { TARGET } from '../target.ts'
import { IMAGE_CONTENTS } from '../versions.ts'
import { officialConfig, officialEnv, officialLayer } from './cassandra-official.ts'
import {
  asInLayer,
  CASSANDRA_SOURCES,
  CASSANDRA_TOOLS,
  copySetpriv,
  placeFiles,
} from './cassandra-parts.ts'
import { debianBase, NOT_PACKED } from './debian-base.ts'
import { unpack } from './debian-packages.ts'
import { placeJava } from './java.ts'
import { fetchJars } from './maven.ts'
import { runInside } from './run-inside.ts'

const JRE = `usr/lib/jvm/java-17-openjdk-${TARGET.name}`
const TRAINING_TIMEOUT_MS = 15 * 60_000

/** What of the packages' files a Cassandra without a screen or a compiler has no use for. */
const NOT_IN_JAVA = [
  ...NOT_PACKED,
  `${JRE}/man`,
  `${JRE}/legal`,
  `${JRE}/lib/ct.sym`,
  `${JRE}/lib/libawt*`,
  `${JRE}/lib/libmlib_image.so`,
  `${JRE}/lib/libjdwp.so`,
  `${JRE}/lib/server/classes_nocoops.jsa`,
]

/** Netty's native parts for other machines than the lab's. */
const FOREIGN = [
  'linux-aarch_64',
  'linux-riscv64',
  'linux-x86_64',
  'osx-aarch_64',
  'osx-x86_64',
  'windows-x86_64',
].filter((classifier) => classifier !== TARGET.netty)

/**
 * Cassandra 5.0 on a Java 17, with the contract of Docker's official image, in six layers: Debian,
 * Python with cqlsh, Java, Cassandra's jars, the lab's scripts, and archives of the classes that the
 * server and nodetool load. The image of 3.11 takes the lowest two from it.
 */
export const cassandra5Image: Recipe = {
  name: 'cassandra-5.0-image',
  purpose: 'Cassandra 5.0 image',
  dependsOn: ['debian-packages', 'java'],
  sources: [
    'lab/artifacts/recipes/cassandra-5-image.ts',
    'lab/artifacts/images/cassandra-5.0',
    ...CASSANDRA_SOURCES,
  ],
  parameters: [IMAGES['cassandra-5.0'], IMAGE_CONTENTS.mavenDependencyPlugin],
  tools: { ...CASSANDRA_TOOLS, pip3: 'Debian package python3-pip' },
  async build(context: BuildContext): Promise<void> {
    const folder = (name: string): string => join(context.scratchDir, name)
    context.step('fetching jars and cqlsh')
    const jars = folder('jars/opt/cassandra/lib')
    await fetchJars(context, 'cassandra-5.0', jars, FOREIGN)
    await asInLayer(context, jars)
    await fetchCqlsh(context, folder('python/opt/cqlsh'))
    context.step('unpacking packages')
    await debianBase(context, folder('base'))
    await unpack(context, 'python', folder('python'))
    await compilePython(context, folder('base'), folder('python'))
    await placeFiles(folder('python'), { 'cassandra/cqlsh': 'usr/local/bin/cqlsh' })
    await java(context, folder('base'), folder('java'))
    await officialLayer(context, folder('base'), folder('scripts'), {
      'cassandra-5.0/nodetool': 'opt/cassandra/bin/nodetool',
      'cassandra-5.0/cassandra.yaml': 'etc/cassandra/cassandra.yaml',
      'cassandra-5.0/java.options': 'opt/cassandra/java.options',
    })
    const env = officialEnv(IMAGE_CONTENTS.cassandra5.version, `/${JRE}`, await readdir(jars))
    context.step('packing the image')
    const layout = await OciLayout.create(context)
    const layers = [
      await layout.addLayer(folder('base'), NOT_PACKED),
      await layout.addLayer(folder('python'), NOT_PACKED),
      await layout.addLayer(folder('java'), NOT_IN_JAVA),
      await layout.addLayer(folder('jars')),
      await layout.addLayer(folder('scripts'), NOT_PACKED),
    ]
    context.step('making archives of the classes that Cassandra loads')
    const trained = ['scripts', 'jars', 'java', 'python', 'base'].map(folder)
    await train(context, trained, env, folder('archives/opt/cassandra'))
    layers.push(await layout.addLayer(folder('archives')))
    const image = IMAGES['cassandra-5.0']
    await layout.addImage(image.names, layers, officialConfig(env), image.standsBehind)
    await layout.finish()
  },
}

/** pip fetches cqlsh, checked against requirements.txt; the Cassandra driver comes from Debian. */
async function fetchCqlsh(context: BuildContext, target: string): Promise<void> {
  const requirements = join(REPOSITORY, 'lab/artifacts/images/cassandra/requirements.txt')
  const options = ['--no-deps', '--no-compile', '--require-hashes', '--target', target]
  // The image's Python runs it, so the version of the host's doesn't matter.
  options.push('--ignore-requires-python')
  await context.run(['pip3', 'install', ...options, '--requirement', requirements])
}

/** Bytecode that holds whatever its source's time is: a container could not keep any it makes. */
async function compilePython(context: BuildContext, base: string, target: string): Promise<void> {
  context.step('compiling Python')
  const libraries = (await readdir(join(target, 'usr/lib'))).filter((name) =>
    name.startsWith('python3'),
  )
  const folders = [...libraries.map((name) => `/usr/lib/${name}`), '/opt/cqlsh']
  const options = ['-q', '-j', '1', '--invalidation-mode', 'unchecked-hash']
  const command = ['/usr/bin/python3', '-m', 'compileall', ...options, ...folders]
  await runInside(context, command, { layers: [target, base], upper: target })
}

/** Java with its settings, its archive of loaded classes, and setpriv. */
async function java(context: BuildContext, base: string, target: string): Promise<void> {
  await placeJava(context, '17', join(target, JRE))
  await copySetpriv(context, target)
  await symlink(`/${JRE}/bin/java`, join(target, 'usr/bin/java'))
  await asInLayer(context, join(target, JRE))
  const dump = [`/${JRE}/bin/java`, '-XX:+UseSerialGC', '-Xshare:dump']
  await runInside(context, dump, { layers: [target, base], upper: target })
  await rm(join(target, JRE, 'lib/server/classes_nocoops.jsa'), { force: true })
}

/** Runs Cassandra once, alone in a network of its own; leaves the archives in `target`. */
async function train(
  context: BuildContext,
  layers: readonly string[],
  env: Readonly<Record<string, string>>,
  target: string,
): Promise<void> {
  await mkdir(target, { recursive: true })
  // Cassandra gives up root before it writes there.
  await chmod(target, 0o777)
  const script = join(context.scratchDir, 'train')
  await placeFiles(script, { 'cassandra-5.0/train.sh': 'train.sh' })
  await runInside(context, ['/bin/bash', '/training/train.sh'], {
    layers,
    binds: { '/dev': '/dev', '/archives': target, '/training': script },
    alone: true,
    env,
    timeoutMs: TRAINING_TIMEOUT_MS,
  })
  await chmod(target, 0o755)
}
