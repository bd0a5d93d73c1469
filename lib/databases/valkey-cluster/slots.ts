/** Where the clients' keys are among the slots of a cluster. */
export const SLOT_COUNT = 16_384

/** A trial writes this many sets in a sharded database. */
const KEY_COUNT = 96

/** The slots of the clients' keys. They are evenly spaced, so each range of 171 slots has one. */
export const TEST_SLOTS: readonly number[] = Array.from({ length: KEY_COUNT }, (_, at) =>
  Math.floor(((at + 0.5) * SLOT_COUNT) / KEY_COUNT),
)

/** The first and the last slot of a range. */
export type SlotRange = readonly [first: number, last: number]

export function isInRange([first, last]: SlotRange, slot: number): boolean {
  return first <= slot && slot <= last
}

/** The names of a load's sets end in their numbers, so that they take the slots in turn. */
export function slotOfSet(set: string): number {
  return TEST_SLOTS[Number(/\d{1,9}$/.exec(set)?.[0] ?? 0) % KEY_COUNT] ?? 0
}

let tags: ReadonlyMap<number, string> | undefined

/** The key in one of TEST_SLOTS. It depends on no shard, so it stays the same if slots move. */
export function keyInSlot(dataName: string, slot: number): string {
  tags ??= findTags()
  return `${dataName}:{${tags.get(slot)}}`
}

/** Only the tag in braces decides the slot of a key. */
function findTags(): Map<number, string> {
  const wanted = new Set(TEST_SLOTS)
  const found = new Map<number, string>()
  for (let tag = 0; wanted.size > 0; tag += 1) {
    const slot = crc16(String(tag)) % SLOT_COUNT
    if (wanted.delete(slot)) found.set(slot, String(tag))
  }
  return found
}

/** The variant XMODEM, as the cluster specification defines it. The text must be ASCII. */
function crc16(text: string): number {
  let crc = 0
  for (let at = 0; at < text.length; at += 1) {
    crc ^= text.charCodeAt(at) << 8
    for (let bit = 0; bit < 8; bit += 1) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff
  }
  return crc
}
