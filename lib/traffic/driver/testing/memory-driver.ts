import type { Connection } from '../../../base/model/driver.ts'

/** A connection with sets in this process, for tests of what calls a driver. */
export function memoryConnection(changes: Partial<Connection> = {}): Connection {
  const sets = new Map<string, string[]>()
  return {
    setUp: async () => undefined,
    tearDown: async () => sets.clear(),
    add: async (set, id) => void sets.set(set, [...(sets.get(set) ?? []), id]),
    list: async (set) => sets.get(set) ?? [],
    close: () => undefined,
    ...changes,
  }
}
