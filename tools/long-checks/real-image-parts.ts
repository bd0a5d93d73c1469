import { globSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isOnLoopback } from '../../lab/registry/image-choice.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { loadManifests } from '../../lib/cluster/manifests/manifests.ts'
import { NODE_IMAGE } from '../../lib/cluster/manifests/root-pod.ts'
import { imagesIn } from '../../lib/cluster/manifests/transform/pulls.ts'
import { CANARY_IMAGE } from '../../lib/faults/canary.ts'
import { VERDICT_CASES } from '../../test/verdicts/answers.ts'
import { vitestOnLab } from '../check/steps.ts'
import { type Part, titled } from './part.ts'

const REAL = { ZONEFALL_LAB_IMAGES: 'real' }

/** The only parts that ask public registries for images. */
export async function realImageParts(): Promise<Part[]> {
  const shipped = [...(await imagesOf('manifests/**/*.yaml')), NODE_IMAGE, CANARY_IMAGE]
  return [...[...new Set(shipped)].toSorted().map(nameExists), await defaultRun(), ...samples()]
}

/** Passes if the registry has a manifest for this name. It downloads no layers. */
export function nameExists(image: string): Part {
  const plain = isOnLoopback(image) ? ['--tls-verify=false'] : []
  // Only root may look for logins in /run/containers, once Podman has run with sudo.
  const options = ['--raw', '--no-creds', '--retry-times=3', ...plain]
  return {
    name: `image:${image}`,
    minutes: 1,
    command: ['skopeo', 'inspect', ...options, `docker://${image}`],
    counts: 'step',
  }
}

async function imagesOf(pattern: string): Promise<string[]> {
  const files = globSync(join(INSTALL_ROOT, pattern))
  return imagesIn((await Promise.all(files.map((file) => loadManifests(file)))).flat())
}

/** A run pulls only the images of a user's manifests, so this one gets a lab that has pulled them. */
async function defaultRun(): Promise<Part> {
  const images = [...(await imagesOf('manifests/cassandra/*.yaml')), NODE_IMAGE].join(',')
  const lab = 'node lib/cli/main.ts lab'
  const run = 'npm test && node test/verdicts/substitutes.ts reports/latest/report.json'
  return {
    name: 'default-run',
    minutes: 12,
    command: ['sh', '-c', `trap '${lab} down' EXIT; ${lab} up --pull ${images} && ${run}`],
    env: { ...REAL, ZONEFALL_LAB: 'real-images' },
    counts: 'step',
  }
}

/** Each sample must give its known answer. One without an answer of its own runs as a case that survives. */
function samples(): Part[] {
  const cases = VERDICT_CASES.filter(
    ([folder, { manifests, survives }]) =>
      dirname(folder) === 'manifests' ||
      (survives === true && manifests && !VERDICT_CASES.some(([other]) => other === manifests)),
  )
  return cases.map(([folder, { manifests = folder, survives }]) => ({
    name: `sample:${manifests.split('/').at(-1)}`,
    minutes: survives ? 12 : 6,
    command: vitestOnLab('verdicts', '-t', titled(folder)),
    env: { ...REAL, VERDICTS_QUICK: 'yes', VERDICTS_REAL_IMAGES: 'yes' },
    counts: 'vitest-named',
  }))
}
