import { type FileHandle, mkdir, open, readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { packRecords, recordPacker } from './packed-records.ts'
import type { Chunk } from './protocol.ts'
import { chunk as chunkSchema } from './protocol.ts'

/** One file. Its name is the number of its first chunk. */
interface Segment {
  readonly first: number
  readonly file: FileHandle
  /** The position after each of its lines, in bytes. */
  readonly ends: number[]
}

/** A new process reads each file whole. */
const SEGMENT_BYTES = 4 * 2 ** 20

/**
 * The agent's history on its disk, until the harness has it. Each chunk is one line, which is appended and
 * fsynced before anybody is told about it. A line that a dead process left half written was never
 * reported, and is removed.
 */
export class Spool {
  readonly #dir: string
  readonly #segments: Segment[] = []
  readonly #segmentBytes: number
  #pack = recordPacker()

  /** Opens the folder that an earlier process left, or begins a new one. */
  static async open(dir: string, segmentBytes: number = SEGMENT_BYTES): Promise<Spool> {
    await mkdir(dir, { recursive: true })
    const spool = new Spool(dir, segmentBytes)
    const firsts = (await readdir(dir)).map(Number).toSorted((a, b) => a - b)
    for (const first of firsts) {
      const { file, ends } = await spool.#openSegment(first)
      const bytes = await readFile(join(dir, String(first)))
      ends.push(...lineEnds(bytes, first, first === firsts.at(-1)))
      await file.truncate(ends.at(-1) ?? 0)
      await file.sync()
    }
    return spool
  }

  private constructor(dir: string, segmentBytes: number) {
    this.#dir = dir
    this.#segmentBytes = segmentBytes
  }

  /** Number of the newest durable chunk; 0 before the first. */
  get last(): number {
    const newest = this.#segments.at(-1)
    return newest ? lastOf(newest) : 0
  }

  /** Appends the next chunk; it is durable when this resolves. One at a time. */
  async append(content: Omit<Chunk, 'chunk' | 'background'>): Promise<void> {
    const chunk = this.last + 1
    const packed = packRecords(content.records, this.#pack)
    const line = Buffer.from(`${JSON.stringify({ chunk, ...content, ...packed })}\n`)
    try {
      const newest = this.#segments.at(-1)
      const hasRoom = newest && (newest.ends.at(-1) ?? 0) < this.#segmentBytes
      const { file, ends } = hasRoom ? newest : await this.#openSegment(chunk)
      await file.appendFile(line)
      await file.datasync()
      ends.push((ends.at(-1) ?? 0) + line.length)
    } catch (error) {
      // Later reads must not refer to these.
      this.#pack = recordPacker()
      throw error
    }
  }

  /**
   * Lines of the chunks after `after`, up to about `maxBytes`. The reader has the earlier ones, so their
   * files are deleted. A request that another has overtaken may get nothing.
   */
  async read(after: number, maxBytes: number): Promise<string> {
    await this.#forget(after)
    const [segment] = this.#segments
    if (!segment || after + 1 < segment.first || after >= lastOf(segment)) return ''
    const { first, file, ends } = segment
    const at = after + 1 - first
    const from = ends[at - 1] ?? 0
    const to = ends.findLast((end, index) => index === at || end - from <= maxBytes) ?? from
    const bytes = Buffer.allocUnsafe(to - from)
    const { bytesRead } = await file.read(bytes, 0, bytes.length, from)
    if (bytesRead !== bytes.length) throw new Error('The spool is shorter than what was written.')
    return bytes.toString('utf8')
  }

  async close(): Promise<void> {
    await Promise.all(this.#segments.map(({ file }) => file.close()))
  }

  /** The newest file stays, because it has the number of the last chunk. */
  async #forget(until: number): Promise<void> {
    const kept = this.#segments.findLastIndex(({ first }) => first <= until + 1)
    for (const { first, file } of this.#segments.splice(0, Math.max(0, kept))) {
      await file.close()
      await rm(join(this.#dir, String(first)))
    }
  }

  async #openSegment(first: number): Promise<Segment> {
    const file = await open(join(this.#dir, String(first)), 'a+', 0o644)
    // A new file survives a power cut only if its folder is synced too.
    await using folder = await open(this.#dir)
    await folder.sync()
    const segment = { first, file, ends: [] }
    this.#segments.push(segment)
    return segment
  }
}

function lastOf({ first, ends }: Segment): number {
  return first + ends.length - 1
}

/** @param mayBeTorn ends the list before the first line that is not the next chunk */
function lineEnds(bytes: Buffer, first: number, mayBeTorn: boolean): number[] {
  const ends: number[] = []
  for (let from = 0; ;) {
    const to = bytes.indexOf(0x0a, from) + 1
    if (to === 0) return ends
    if (mayBeTorn && !isChunk(bytes.toString('utf8', from, to), first + ends.length)) return ends
    ends.push(to)
    from = to
  }
}

function isChunk(line: string, number: number): boolean {
  try {
    return chunkSchema.parse(JSON.parse(line)).chunk === number
  } catch {
    return false
  }
}
