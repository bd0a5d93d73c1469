import { expect, test, vi } from 'vitest'
import type { Undo } from '../base/model/journal.ts'
import { cause } from './active-fault.ts'
import { deletePod } from './delete-pod.ts'
import type { AnyFault, FaultContext } from './fault.ts'
import { strike } from './first-change.ts'
import { notingContext } from './testing/noting-context.ts'

const CORDON: Undo = { kind: 'set-unschedulable', node: 'n', value: false }
const TOLD = ['begin', 'fault.planned', 'fault.injected']

function faultThat(inject: (context: FaultContext) => Promise<unknown>): AnyFault {
  return {
    ...deletePod,
    plan: async () => ({ subject: 'node/n', text: '', touches: [] }),
    inject: async (context) => {
      await inject(context)
      return { changes: [] }
    },
    observe: async () => ({ text: '', data: {} }),
    recovered: async () => undefined,
  }
}

function change({ log }: FaultContext, action: string, undo: Undo): Promise<unknown> {
  return log.change({ action, undo }, async () => undefined)
}

async function notesOf(inject: (context: FaultContext) => Promise<unknown>): Promise<string[]> {
  const notes: string[] = []
  await cause(
    faultThat(inject),
    notingContext(notes),
    {},
    (_plan, made) => {
      notes.push('guards')
      return made()
    },
    () => notes.push('begin'),
  ).catch(() => notes.push('failed'))
  return notes
}

test('a fault begins once, after its guards and preparations', async () => {
  const notes = await notesOf(async (context) => {
    await change(context, 'timer', { kind: 'delete-schedule', name: 'n' })
    await change(context, 'one', CORDON)
    await change(context, 'two', CORDON)
  })
  expect(notes).toEqual(['guards', 'timer', ...TOLD, 'one', 'two', 'fault.observed'])
})

test('a program on a node begins when it is told to, and not with its pod', async () => {
  const undo: Undo = { kind: 'thaw-nodes', namespace: 'db', pods: [] }
  const notes = await notesOf((context) =>
    context.log.change({ action: 'freeze', undo }, async () => {
      context.events.emit({ kind: 'pod is Ready' })
      await strike(context, async () => undefined)
    }),
  )
  expect(notes).toEqual(['guards', 'pod is Ready', ...TOLD, 'freeze', 'fault.observed'])
})

test.each<[string, (context: FaultContext) => Promise<unknown>]>([
  ['change', (context) => change(context, 'one', CORDON)],
  ['program', (context) => strike(context, async () => context.events.emit({ kind: 'struck' }))],
])('no %s follows the preparations if the guards then refuse the fault', async (_what, first) => {
  const notes: string[] = []
  const fault = faultThat(async (context) => {
    await change(context, 'timer', { kind: 'delete-schedule', name: 'n' })
    await first(context)
  })
  const context = notingContext(notes, { confirm: () => Promise.reject(new Error('unsafe')) })
  await expect(cause(fault, context, {})).rejects.toThrow('unsafe')
  expect(notes).toEqual(['timer'])
})

test('a fault is injected although an error follows its first change', async () => {
  const notes = await notesOf(async (context) => {
    await change(context, 'one', CORDON)
    throw new Error('interrupted')
  })
  expect(notes).toEqual(['guards', ...TOLD, 'one', 'failed'])
})

test('a fault whose first change is refused is not injected', async () => {
  const notes = await notesOf(({ log }) =>
    log.change({ action: 'one', undo: CORDON }, () => Promise.reject(new Error('denied'))),
  )
  expect(notes).toEqual(['guards', 'begin', 'fault.planned', 'failed'])
})

test('a fault that finds nothing to change is still told', async () => {
  expect(await notesOf(async () => undefined)).toEqual(['guards', ...TOLD, 'fault.observed'])
})

test.each<[Undo, number]>([
  [{ kind: 'none' }, 0],
  [CORDON, 1],
])('the event says whether the change %j is over at once', async (undo, changes) => {
  const emit = vi.fn<FaultContext['events']['emit']>()
  const fault = faultThat((context) => change(context, 'one', undo))
  await cause(fault, notingContext([], { events: { emit } }), {})
  expect(emit).toHaveBeenCalledWith(
    expect.objectContaining({ kind: 'fault.injected', data: { fault: 'delete-pod', changes } }),
  )
})
