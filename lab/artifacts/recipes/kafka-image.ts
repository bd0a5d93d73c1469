import { appendFile, chmod, mkdir, readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

import { IMAGES } from '../image-names.ts'
import { mmdebstrap } from '../mmdebstrap.ts'
import { OciLayout } from '../oci-layout.ts'
import type { BuildContext, Recipe } from '../recipe.ts'
import { DEBIAN_SUITES, IMAGE_CONTENTS } from '../versions.ts'
import { placeFiles } from './cassandra-parts.ts'
import { fetchJars } from './maven.ts'

/** The classes behind the scripts `kafka-NAME.sh`. */
const TOOLS = {
  acls: 'org.apache.kafka.tools.AclCommand',
  'broker-api-versions': 'org.apache.kafka.tools.BrokerApiVersionsCommand',
  cluster: 'org.apache.kafka.tools.ClusterTool',
  configs: 'kafka.admin.ConfigCommand',
  'console-consumer': 'org.apache.kafka.tools.consumer.ConsoleConsumer',
  'console-producer': 'org.apache.kafka.tools.ConsoleProducer',
  'consumer-groups': 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
  features: 'org.apache.kafka.tools.FeatureCommand',
  'get-offsets': 'org.apache.kafka.tools.GetOffsetShell',
  'leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  'log-dirs': 'org.apache.kafka.tools.LogDirsCommand',
  'metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'reassign-partitions': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  storage: 'kafka.tools.StorageTool',
  topics: 'org.apache.kafka.tools.TopicCommand',
} as const

const SETTINGS = ['server.properties', 'log4j2.yaml', 'tools-log4j2.yaml'] as const

/** In Apache's image they belong to its user. Here root owns all files, so any user may write. */
const WRITABLE = [
  'opt/kafka/config',
  'opt/kafka/logs',
  'var/lib/kafka/data',
  'etc/kafka/secrets',
  'mnt/shared/config',
  'home/appuser',
] as const

/** Files that no server reads, or that tell of the machine that built the image. */
const NOT_PACKED: readonly string[] = [
  ...['doc', 'man', 'info', 'locale', 'lintian', 'bug'].map((name) => `usr/share/${name}`),
  ...['apt', 'hostname', 'resolv.conf'].map((name) => `etc/${name}`),
  ...['cache', 'lib/apt', 'lib/dpkg', 'log'].map((name) => `var/${name}`),
  'proc',
  'sys',
  'dev',
]

/** Kafka with the account, the paths and the variables of the image `apache/kafka`. */
export const kafkaImage: Recipe = {
  name: 'kafka-image',
  purpose: 'Kafka image',
  dependsOn: ['java'],
  sources: [
    'lab/artifacts/recipes/kafka-image.ts',
    'lab/artifacts/recipes/cassandra-parts.ts',
    'lab/artifacts/recipes/maven.ts',
    'lab/artifacts/images/kafka',
    'lab/artifacts/mmdebstrap.ts',
    'lab/artifacts/oci-layout.ts',
  ],
  parameters: [IMAGES.kafka, DEBIAN_SUITES.images, IMAGE_CONTENTS.mavenDependencyPlugin],
  tools: { mmdebstrap: 'Debian package mmdebstrap', tar: 'Debian package tar' },
  async build(context: BuildContext): Promise<void> {
    const root = join(context.scratchDir, 'root')
    context.step('installing packages')
    const packages = ['netbase', 'procps', 'openjdk-21-jre-headless']
    const options = ['--variant=essential', '--dpkgopt=force-unsafe-io']
    await mmdebstrap(context, root, DEBIAN_SUITES.images.version, packages, options)
    context.step('fetching jars')
    await fetchJars(context, 'kafka', join(root, 'opt/kafka/libs'))
    await placeScripts(root)
    await addAccount(root)
    context.step('packing the image')
    const layout = await OciLayout.create(context)
    const layers = [await layout.addLayer(root, NOT_PACKED)]
    const config = {
      User: 'appuser',
      Entrypoint: [],
      Cmd: ['/etc/kafka/docker/run'],
      ExposedPorts: { '9092/tcp': {} },
    }
    await layout.addImage(IMAGES.kafka.names, layers, config, IMAGES.kafka.standsBehind)
    await layout.finish()
  },
}

async function placeScripts(root: string): Promise<void> {
  await placeFiles(root, {
    'kafka/run': 'etc/kafka/docker/run',
    'kafka/kafka-run-class.sh': 'opt/kafka/bin/kafka-run-class.sh',
    'kafka/kafka-server-start.sh': 'opt/kafka/bin/kafka-server-start.sh',
  })
  for (const folder of ['etc/kafka/docker', 'opt/kafka/config']) {
    const places = SETTINGS.map((name) => [`kafka/${name}`, `${folder}/${name}`] as const)
    await placeFiles(root, Object.fromEntries(places))
  }
  for (const [name, main] of Object.entries(TOOLS)) {
    const script = `#!/bin/bash\nexec /opt/kafka/bin/kafka-run-class.sh ${main} "$@"\n`
    await writeFile(join(root, `opt/kafka/bin/kafka-${name}.sh`), script, { mode: 0o755 })
  }
}

async function addAccount(root: string): Promise<void> {
  await appendFile(join(root, 'etc/passwd'), 'appuser:x:1000:1000::/home/appuser:/bin/bash\n')
  await appendFile(join(root, 'etc/group'), 'appuser:x:1000:\n')
  for (const folder of WRITABLE.map((path) => join(root, path))) {
    await mkdir(folder, { recursive: true })
    await chmod(folder, 0o777)
    for (const file of await readdir(folder)) await chmod(join(folder, file), 0o666)
  }
}
