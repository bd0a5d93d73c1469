import type { FaultContext } from '../fault.ts'

/** A context that changes nothing by itself. It adds each event and each accepted change to `notes`. */
export function notingContext(notes: string[], more: object = {}): FaultContext {
  const known: Partial<FaultContext> = {
    namespace: 'db',
    labels: {},
    events: { emit: ({ kind }) => void notes.push(kind) },
    log: {
      change: async ({ action }, call) => {
        const value = await call()
        notes.push(action)
        return { id: action, value }
      },
      undone: () => undefined,
      pending: () => [],
    },
  }
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a test adds the tools that its fault needs
  return { ...known, ...more } as FaultContext
}
