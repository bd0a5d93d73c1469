import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { join, normalize } from 'node:path'
import { z } from 'zod'
import { parseImage, pulledImageName } from '../../lib/base/std/image-name.ts'
import { sha256 } from '../artifacts/seal.ts'
import { messageOf } from '../std/error-facts.ts'
import { runWithin } from '../std/run.ts'
import { isOnLoopback } from './image-choice.ts'
import { layoutFor, loadedLayouts } from './loaded-images.ts'
import { loginVariables } from './registry-login.ts'

// skopeo needs the user's proxy and logins.
const run = runWithin(30 * 60_000, process.env)

/** The packages that the host needs to load images: Debian package → command. */
export const LOADING_PACKAGES = { skopeo: 'skopeo' }

const NAME = 'io.containerd.image.name'
const MANIFEST = 'application/vnd.oci.image.manifest.v1+json'
const INDEX = 'application/vnd.oci.image.index.v1+json'
/** Without `mediaType`, it is one of OCI. Only an index has `manifests`. */
const manifestShape = z.looseObject({
  schemaVersion: z.number().optional(),
  mediaType: z.string().optional(),
  manifests: z.unknown().optional(),
})
const indexShape = z.looseObject({
  manifests: z.array(z.looseObject({ annotations: z.record(z.string(), z.string()).default({}) })),
})

/**
 * Copies images into a folder of the lab's registry, as one OCI layout each.
 *
 * @param source an archive from `docker save`, an OCI archive, or the name of an image in a
 * registry, which is pulled with this user's credentials
 * @param folder the folder of the registry
 * @param as the name of the image in the lab; default: its name in the archive or the registry
 * @returns the full names of the images
 * @throws Error if skopeo can't copy the image, or an archive has no name for it
 */
export async function loadImage(source: string, folder: string, as?: string): Promise<string[]> {
  const found = existsSync(source)
    ? await readArchive(source)
    : [{ from: `docker://${pulledImageName(source)}`, name: source }]
  const [first] = found
  if (as !== undefined && found.length > 1) {
    throw new Error(`--as needs an archive with one image, but ${source} has ${found.length}`)
  }
  const images = as !== undefined && first ? [{ from: first.from, name: as }] : found
  for (const { from, name } of images) {
    if (name === '') throw new Error(`${source} has no name for its image: add --as NAME`)
    await copyImage(from, pulledImageName(name), folder)
  }
  return images.map(({ name }) => pulledImageName(name))
}

/**
 * Like `loadImage`, but never takes the name for that of a file.
 *
 * @param wrapper a command that runs skopeo
 * @param answerSeconds how long the registry may take to send the manifest
 */
export function copyFromRegistry(
  name: string,
  folder: string,
  wrapper: readonly string[],
  answerSeconds?: number,
): Promise<void> {
  return copyImage(`docker://${name}`, name, folder, wrapper, answerSeconds)
}

/** Shortens an error to skopeo's own message, which names the image and the cause. */
function withoutCommand(cause: unknown): never {
  const said = /level=fatal msg="(.*)"/.exec(messageOf(cause))?.[1]
  throw said === undefined ? cause : new Error(said.replaceAll('\\"', '"'), { cause })
}

interface Found {
  /** Its name for skopeo. */
  readonly from: string
  readonly name: string
}

/** Since version 25, `docker save` writes both formats into one archive. */
async function readArchive(file: string): Promise<Found[]> {
  const files = (await run`tar --list --file ${file}`).split('\n')
  // In an archive of a whole folder, each name begins with `./`.
  const entry = (name: string): string | undefined => files.find((one) => normalize(one) === name)
  if (entry('manifest.json') !== undefined) {
    const { Tags } = z
      .object({ Tags: z.array(z.string()).nullable() })
      .parse(JSON.parse(await run`skopeo list-tags ${`docker-archive:${file}`}`))
    const named = (Tags ?? []).map((name) => ({ from: `docker-archive:${file}:${name}`, name }))
    return named.length === 0 ? [{ from: `docker-archive:${file}`, name: '' }] : named
  }
  const index = indexShape.parse(
    JSON.parse(
      await run`tar --extract --to-stdout --file ${file} ${entry('index.json') ?? 'index.json'}`,
    ),
  )
  return index.manifests.map(({ annotations }) => {
    const tag = annotations['org.opencontainers.image.ref.name']
    const from = `oci-archive:${file}${tag === undefined ? '' : `:${tag}`}`
    return { from, name: annotations[NAME] ?? '' }
  })
}

/**
 * Copies an image for the platform of this machine. Its manifests keep their bytes, and so their
 * digests.
 *
 * @throws Error also if the name has a digest that isn't the image's
 */
async function copyImage(
  from: string,
  name: string,
  folder: string,
  wrapper: readonly string[] = [],
  answerSeconds: number = 600,
): Promise<void> {
  const beside = join(folder, `.${randomBytes(4).toString('hex')}`)
  const blobs = join(beside, 'blobs/sha256')
  const source = from.startsWith('docker://') ? from.slice('docker://'.length) : undefined
  // Like Docker, use HTTP for a registry on this machine.
  const plain = source !== undefined && isOnLoopback(source)
  const login = source === undefined ? [] : await loginVariables(source)
  const skopeo = [...wrapper, 'env', ...login, 'skopeo']
  try {
    await mkdir(blobs, { recursive: true })
    const top = join(beside, 'top.json')
    await run`${skopeo} --command-timeout ${answerSeconds}s inspect --raw ${plain ? ['--tls-verify=false'] : []} ${from} > ${top}`.catch(
      withoutCommand,
    )
    const { schemaVersion, mediaType, manifests } = manifestShape.parse(
      JSON.parse(await readFile(top, 'utf8')),
    )
    if (schemaVersion === 1)
      throw new Error(`${name} has Docker's old schema 1 format, which containerd 2 can't pull.`)
    const digest = `sha256:${await sha256(top)}`
    if ((parseImage(name).digest ?? digest) !== digest) {
      throw new Error(`The image has the digest ${digest}, so its name can't be ${name}.`)
    }
    // Its tag may have moved to another image since.
    const same = source === undefined ? from : `docker://${parseImage(source).repository}@${digest}`
    const options = plain ? ['--src-tls-verify=false'] : []
    await run`${skopeo} copy --insecure-policy ${options} ${same} ${`dir:${blobs}`}`
    await rm(join(blobs, 'version'))
    // For an image of several platforms, `top` is the index, and this is the manifest of one of them.
    const manifest = join(blobs, 'manifest.json')
    await rename(manifest, join(blobs, await sha256(manifest)))
    const descriptor = {
      mediaType: mediaType ?? (manifests ? INDEX : MANIFEST),
      digest,
      size: (await stat(top)).size,
      annotations: { [NAME]: name },
    }
    await rename(top, join(blobs, digest.replace('sha256:', '')))
    const index = { schemaVersion: 2, mediaType: INDEX, manifests: [descriptor] }
    await writeFile(join(beside, 'index.json'), JSON.stringify(index))
    for (const old of loadedLayouts(folder, name)) await rm(old, { recursive: true, force: true })
    await rename(beside, layoutFor(name, folder))
  } finally {
    await rm(beside, { recursive: true, force: true })
  }
}
