import type { Cache } from '../artifacts/cache.ts'
import type { DownloadProgress } from '../artifacts/download.ts'
import type { ReleaseArchive } from '../artifacts/release-archive.ts'
import { type ImportOptions, importArtifacts, type Keys } from '../artifacts/share.ts'
import type { BootEvent } from '../daemon/config.ts'
import { messageOf } from '../std/error-facts.ts'
import { longStep } from './progress.ts'

const STEP = 'artifact.import'

/**
 * Imports the archive that the user has named.
 * @throws LabRefusal if that fails
 */
export async function importOwnArchive(
  cache: Cache,
  keys: Keys,
  source: string,
  onEvent: (event: BootEvent) => void,
): Promise<void> {
  const step = { step: STEP, text: 'import the lab from ZONEFALL_LAB_CACHE' }
  await longStep(step, onEvent, () => importArtifacts(cache, keys, source))
}

/** Imports the archive of the release. If that fails, it says why and leaves the cache as it was. */
export async function tryReleaseArchive(
  cache: Cache,
  keys: Keys,
  { url, sha256 }: ReleaseArchive,
  onEvent: (event: BootEvent) => void,
): Promise<void> {
  const notify = (text: string): void =>
    onEvent({ step: 'notice', state: 'end', text, elapsedMs: 0 })
  notify(`The lab will download its software from ${url} into ${cache.root}.`)
  let progress = 'connecting'
  const options: ImportOptions = {
    sha256,
    onWait: () => void (progress = 'waiting for another process that fills the cache'),
    onDownload: (download) => void (progress = describeDownload(download)),
  }
  const step = { step: STEP, text: 'download the lab', describe: () => progress }
  try {
    await longStep(step, onEvent, () => importArtifacts(cache, keys, url, options))
  } catch (error) {
    notify(`The lab will be built instead, because ${messageOf(error)}.`)
  }
}

/** For example: `210 of 700 MB, about 35 s left`. */
export function describeDownload({ bytes, totalBytes, elapsedMs }: DownloadProgress): string {
  const done = Math.round(bytes / 1e6)
  if (totalBytes === undefined) return `${done} MB`
  if (bytes === totalBytes) return `checking and unpacking ${done} MB`
  const seconds = Math.ceil(((elapsedMs / 1000) * (totalBytes - bytes)) / bytes)
  const left = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`
  return `${done} of ${Math.round(totalBytes / 1e6)} MB, about ${left} left`
}
