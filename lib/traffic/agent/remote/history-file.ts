import { createReadStream } from 'node:fs'
import { createInterface } from 'node:readline'
import type { OperationRecord } from '../../../base/model/operation.ts'
import { writeFileAtomic } from '../../../base/std/atomic-file.ts'
import { packedRecord, recordPacker, recordUnpacker } from '../packed-records.ts'

/** Writes a zone's history, one packed record a line. */
export function writeHistory(path: string, records: readonly OperationRecord[]): Promise<void> {
  const pack = recordPacker()
  return writeFileAtomic(
    path,
    records.map((record) => `${JSON.stringify(pack(record))}\n`).join(''),
  )
}

/** Reads a zone's history, packed or not. */
export async function readHistory(path: string): Promise<OperationRecord[]> {
  const unpack = recordUnpacker()
  const records: OperationRecord[] = []
  for await (const line of createInterface({ input: createReadStream(path) })) {
    records.push(unpack(packedRecord.parse(JSON.parse(line))))
  }
  return records
}
