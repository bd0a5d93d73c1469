import { randomUUID } from 'node:crypto'
import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { messageOf } from '../../../base/std/message-of.ts'

interface Block {
  /** The positions of its full pages in the file. */
  readonly pages: number[]
  readonly open: Buffer
  used: number
}

const PAGE_BYTES = 8192

/**
 * Numbered blocks of bytes that grow side by side. Only the last page of each is in memory. The file has no
 * name, so it is gone with the process.
 */
export class BlockFile implements Disposable {
  readonly #blocks = new Map<number, Block>()
  #file: number | undefined
  #size = 0

  get numbers(): number[] {
    return [...this.#blocks.keys()]
  }

  /** @throws InconclusiveError if the file can't be written */
  append(number: number, bytes: Buffer, from: number, until: number): void {
    const block = this.#blocks.getOrInsertComputed(number, newBlock)
    for (let at = from; at < until;) {
      const copied = bytes.copy(block.open, block.used, at, until)
      at += copied
      block.used += copied
      if (block.used < PAGE_BYTES) continue
      block.pages.push(this.#write(block.open))
      block.used = 0
    }
  }

  read(number: number): Buffer {
    const { pages, open, used } = this.#blocks.get(number) ?? newBlock()
    const bytes = Buffer.allocUnsafeSlow(pages.length * PAGE_BYTES + used)
    for (const [at, position] of pages.entries()) {
      if (readSync(this.#file ?? -1, bytes, at * PAGE_BYTES, PAGE_BYTES, position) !== PAGE_BYTES)
        throw new InconclusiveError(
          'The log of the background load is shorter than what was written.',
        )
    }
    open.copy(bytes, pages.length * PAGE_BYTES, 0, used)
    return bytes
  }

  [Symbol.dispose](): void {
    if (this.#file !== undefined) closeSync(this.#file)
    this.#file = undefined
  }

  #write(page: Buffer): number {
    try {
      this.#file ??= openWithoutName()
      writeFileSync(this.#file, page)
    } catch (error) {
      throw new InconclusiveError(
        `The log of the background load can't be written: ${messageOf(error)}`,
        {
          cause: error,
          hint: `It needs about 50 bytes for each operation in ${tmpdir()}. TMPDIR names another folder.`,
        },
      )
    }
    this.#size += PAGE_BYTES
    return this.#size - PAGE_BYTES
  }
}

function newBlock(): Block {
  return { pages: [], open: Buffer.allocUnsafeSlow(PAGE_BYTES), used: 0 }
}

function openWithoutName(): number {
  const path = join(tmpdir(), `zonefall-load-${randomUUID()}`)
  const file = openSync(path, 'wx+', 0o600)
  unlinkSync(path)
  return file
}
