import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createReadStream, createWriteStream, existsSync } from 'node:fs'
import { mkdir, rename, rm, utimes } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { constants, createZstdCompress, createZstdDecompress } from 'node:zlib'

import { type Architecture, ARCHITECTURES } from '../../lib/base/model/architectures.ts'
import { codeOf, messageOf } from '../std/error-facts.ts'
import { LabRefusal } from '../std/lab-error.ts'
import { LOCK_TIMEOUT_MS } from './cache.ts'
import type { Cache } from './cache.ts'
import { download, downloadChecked, type DownloadProgress } from './download.ts'
import { lock } from '../std/lock.ts'
import type { RecipeName } from './recipe.ts'
import { differences, looksWhole, sealPaths } from './seal.ts'
import { TARGET } from './target.ts'

export type Keys = ReadonlyMap<RecipeName, string>

/**
 * Options of `tar` that keep owners, times to the nanosecond, extended attributes and device nodes.
 */
const EXACTLY = ['--format=posix', '--numeric-owner', '--xattrs', '--xattrs-include=*']
/** Decompression takes three times as long with Node's default of 16 KiB. */
const CHUNK = { chunkSize: 1 << 20 }
/** Exit code of `tar` if a file's inode changed. */
const TAR_CHANGED = 1

const PIPE_BROKEN = new Set<unknown>(['EPIPE', 'ERR_STREAM_PREMATURE_CLOSE'])

/** One short key for all cache keys, in hex. It changes if any artifact would be built again. */
export function versionOf(keys: Keys): string {
  const lines = [...keys].map(([name, key]) => `${name} ${key}\n`)
  return createHash('sha256').update(lines.sort().join('')).digest('hex').slice(0, 16)
}

/**
 * Writes all artifacts that are built, with their seals, into one compressed archive. The file
 * appears only when it is complete. Needs root, to read everything.
 * @returns their names
 * @throws LabRefusal if none is built, ArtifactError if another process uses one for too long
 */
export async function exportArtifacts(
  cache: Cache,
  keys: Keys,
  file: string,
): Promise<RecipeName[]> {
  await using locks = new AsyncDisposableStack()
  const names: RecipeName[] = []
  const members: string[] = []
  for (const [name, key] of keys) {
    if (!(await looksWhole(cache.pathOf(name, key)))) continue
    locks.use(await lockArtifact(cache, `${name}-${key}`))
    names.push(name)
    members.push(`${name}-${key}.json`, `${name}-${key}.files.json`, `${name}-${key}`)
  }
  if (names.length === 0) {
    throw new LabRefusal('nothing is built yet', {
      hint: 'Boot a lab with `npx zonefall lab up`, then export again.',
    })
  }
  // One archive for all, because artifacts share files by hard links.
  const tar = startTar(['--create', labelOf(keys), `--directory=${cache.root}`, ...members])
  // Don't use ZSTD_c_nbWorkers: the end would be cut off (github.com/nodejs/node/issues/59899).
  const compress = createZstdCompress({ ...CHUNK, params: { [constants.ZSTD_c_checksumFlag]: 1 } })
  const partial = `${file}.partial`
  try {
    const [, said, code] = await Promise.all([
      pipeline(tar.process.stdout, compress, createWriteStream(partial)),
      tar.said,
      tar.ended,
    ])
    // A lab that boots meanwhile links files. This changes their inodes, but not their content.
    if (code !== 0 && code !== TAR_CHANGED) throw new Error(firstLine(said))
    await rename(partial, file)
  } catch (error) {
    throw new LabRefusal(`${file} can't be written: ${messageOf(error)}`, { cause: error })
  } finally {
    await rm(partial, { force: true })
  }
  return names
}

export interface ImportOptions {
  /** Called when another process is building one of the artifacts. */
  readonly onWait?: () => void
  /** The digest of an archive at a URL, in hex. Nothing is unpacked before it has been compared. */
  readonly sha256?: string
  /** Called during the download of an archive with a digest. */
  readonly onDownload?: (progress: DownloadProgress) => void
}

/**
 * Puts the artifacts of an archive into the cache, except those that are there already. It first
 * checks each artifact against its digests, and writes its seal last. Needs root, to restore
 * owners.
 * @param source path, or URL with http or https
 * @returns the names of those that are new
 * @throws LabRefusal if the file is no archive, is damaged, or is for another version or architecture
 */
export async function importArtifacts(
  cache: Cache,
  keys: Keys,
  source: string,
  { onWait, sha256, onDownload }: ImportOptions = {},
): Promise<RecipeName[]> {
  // The name is like that of a build's folder, so that `prune` removes the files of an interrupted
  // import.
  const id = `import-${versionOf(keys)}`
  const unpacked = join(cache.root, 'tmp', `${id}-unpacked`)
  const downloaded = join(cache.root, 'tmp', `${id}-downloaded`)
  await using locks = new AsyncDisposableStack()
  for (const one of [id, ...[...keys].map(([name, key]) => `${name}-${key}`)]) {
    locks.use(await lockArtifact(cache, one, onWait))
  }
  await rm(unpacked, { recursive: true, force: true })
  await mkdir(unpacked, { recursive: true })
  try {
    if (sha256 !== undefined) await downloadChecked(source, sha256, downloaded, onDownload)
    await unpack(await open(sha256 === undefined ? source : downloaded), source, keys, unpacked)
    const found: { name: RecipeName; from: string; to: string }[] = []
    for (const [name, key] of keys) {
      const from = join(unpacked, `${name}-${key}`)
      const to = cache.pathOf(name, key)
      if (!existsSync(sealPaths(from).seal) || (await looksWhole(to))) continue
      const wrong = await differences(from)
      // Otherwise the next boot would build the artifact again without a message.
      if (wrong.length === 0 && !(await looksWhole(from))) wrong.push('the times of its files')
      if (wrong.length > 0) {
        throw new LabRefusal(`${name} in ${source} differs from what was built (${wrong[0]})`, {
          hint: 'On the machine that wrote it, run `npx zonefall lab cache clean`, then build and export again.',
        })
      }
      found.push({ name, from, to })
    }
    for (const { from, to } of found) await place(cache, from, to)
    return found.map(({ name }) => name)
  } finally {
    await rm(downloaded, { force: true })
    await rm(unpacked, { recursive: true, force: true })
  }
}

async function place(cache: Cache, from: string, to: string): Promise<void> {
  await cache.remove(to)
  await rename(from, to)
  await rename(sealPaths(from).files, sealPaths(to).files)
  // The seal's time is the time of the artifact's last use. Old artifacts are removed.
  await utimes(sealPaths(from).seal, new Date(), new Date())
  await rename(sealPaths(from).seal, sealPaths(to).seal)
}

async function open(source: string): Promise<Readable> {
  return /^https?:\/\//.test(source) ? download(source) : createReadStream(source)
}

async function unpack(archive: Readable, source: string, keys: Keys, dir: string): Promise<void> {
  const tar = startTar(['--extract', labelOf(keys), `--directory=${dir}`])
  const [problem, said, code] = await Promise.all([
    pipeline(archive, createZstdDecompress(CHUNK), tar.process.stdin).then(
      () => undefined,
      (error: unknown) => error,
    ),
    tar.said,
    tar.ended,
  ])
  // tar may end before the pipe is empty. If tar fails, only its own message gives the reason.
  const isPipeAlone = problem === undefined || PIPE_BROKEN.has(codeOf(problem))
  if (isPipeAlone && code === 0) return
  const foreign = ARCHITECTURES.find((one) => one !== TARGET && said.includes(labelStart(one)))
  if (foreign !== undefined) {
    throw new LabRefusal(`${source} is for ${foreign.title}, and this machine is ${TARGET.title}`, {
      hint: `Export one on an ${TARGET.title} machine.`,
    })
  }
  if (/^tar: Volume .* does not match/m.test(said)) {
    throw new LabRefusal(`${source} has the artifacts of another version of zonefall`, {
      hint: 'Export them again with this version.',
    })
  }
  const isOther = isPipeAlone && /not labeled to match/.test(said)
  const cause = codeOf(problem)
  if (cause === 'ENOENT') throw new LabRefusal(`there is no file ${source}`)
  if (isOther || cause === 'ZSTD_error_prefix_unknown' || cause === 'EISDIR') {
    throw new LabRefusal(`${source} is not an archive of the lab's cache`, {
      hint: 'Write one with `npx zonefall lab cache export FILE`.',
    })
  }
  const why = isPipeAlone ? firstLine(said) : messageOf(problem)
  throw new LabRefusal(`${source} can't be unpacked: ${why}`, { cause: problem })
}

/** The archive's label. `tar` compares it before it unpacks anything. */
const labelOf = (keys: Keys): string => `--label=${labelStart(TARGET)}${versionOf(keys)}`
const labelStart = ({ name }: Architecture): string => `zonefall ${name} `

function startTar(args: readonly string[]) {
  const tar = spawn('tar', [...EXACTLY, ...args], { env: { ...process.env, LC_ALL: 'C' } })
  const ended = once(tar, 'close').then(() => tar.exitCode)
  return { process: tar, said: text(tar.stderr), ended }
}

/** The first line of an output. The last one only says that tar ends. */
const firstLine = (said: string): string => said.split('\n')[0] ?? ''

function lockArtifact(cache: Cache, id: string, onWait?: () => void): Promise<AsyncDisposable> {
  const options = { timeoutMs: LOCK_TIMEOUT_MS, ...(onWait === undefined ? {} : { onWait }) }
  return lock(join(cache.root, 'locks', id), options)
}
