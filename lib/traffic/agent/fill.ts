import { createCipheriv, hash } from 'node:crypto'
import { z } from 'zod'
import { type Connection, UnsupportedError } from '../../base/model/driver.ts'
import { BLOCK_BYTES, ROW_BYTES, ROWS_IN_A_BLOCK } from '../../base/model/fill.ts'

/** The set whose one id says that the fill is complete. */
export const SEAL_SET = 'filled'

const blocks = { seed: z.string(), blocks: z.array(z.int()).readonly() }

/** One step of a fill, or of the search for its rows. */
export const fillRequest = z.discriminatedUnion('step', [
  z.object({ step: z.literal('look') }),
  z.object({ step: z.literal('reset') }),
  z.object({ step: z.literal('write'), ...blocks, isRepeated: z.boolean() }),
  z.object({ step: z.literal('seal'), seal: z.string() }),
  z.object({ step: z.literal('check'), ...blocks }),
])
export type FillRequest = z.infer<typeof fillRequest>

export const fillAnswer = z.object({
  problem: z.string().optional(),
  /** After `look`. */
  seals: z.array(z.string()).readonly().optional(),
  /** After `check`: the rows that are missing, or have other bytes. */
  lost: z.int().optional(),
})
export type FillAnswer = z.infer<typeof fillAnswer>

/** @throws the driver's error */
export async function takeFillStep(
  connection: Connection,
  request: FillRequest,
): Promise<FillAnswer> {
  const { filler } = connection
  if (!filler) throw new UnsupportedError("This database's driver can't fill it.")
  if (request.step === 'look') {
    await connection.setUp()
    return { seals: await connection.list(SEAL_SET) }
  }
  if (request.step === 'reset') await filler.reset()
  if (request.step === 'seal' && !(await connection.list(SEAL_SET)).includes(request.seal))
    await connection.add(SEAL_SET, request.seal)
  if (request.step === 'write') {
    for (const block of request.blocks)
      await filler.write(block, rowsOf(request.seed, block), request.isRepeated)
  }
  if (request.step !== 'check') return {}
  let lost = 0
  for (const block of request.blocks) {
    const found = await filler.read(block)
    lost += rowsOf(request.seed, block).filter((row, at) => !found.get(at)?.equals(row)).length
  }
  return { lost }
}

const ZEROS = Buffer.alloc(BLOCK_BYTES)

/** The key stream of a cipher comes quickly, and doesn't compress. */
function rowsOf(seed: string, block: number): Buffer[] {
  const key = hash('sha256', `${seed}/${block}`, 'buffer')
  const bytes = createCipheriv('aes-256-ctr', key, Buffer.alloc(16)).update(ZEROS)
  return Array.from({ length: ROWS_IN_A_BLOCK }, (_, at) =>
    bytes.subarray(at * ROW_BYTES, (at + 1) * ROW_BYTES),
  )
}
