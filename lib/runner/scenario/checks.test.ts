import { expect, test } from 'vitest'
import { DataLossError } from '../../base/model/errors.ts'
import { Expectations } from './checks.ts'

class Checks extends Expectations {
  async toHold(step: string): Promise<void> {
    await this.check(['holds', step], DataLossError, () => ({ wrong: [], summary: '' }))
  }

  async toWait(step: string): Promise<void> {
    await this.step(step, () => undefined)
  }
}

test.for([
  [
    'toHold',
    'rows',
    'have a replica in each zone',
    'check that the rows have a replica in each zone',
  ],
  ['toHold', 'rows', 'be refused at ALL', 'check that the rows are refused at ALL'],
  ['toHold', 'volumes', 'nothing else is left', 'check: nothing else is left'],
  ['toWait', 'pod/db-0', 'is known by its name', 'check that pod db-0 is known by its name'],
  ['toWait', 'cassandra', 'all nodes are up', 'check that all nodes are up'],
  ['toWait', 'pod/db-0', 'wait for db-0 to return', 'wait for db-0 to return'],
] as const)('a step is plain: %s, %s, %s', async ([method, subject, step, expected]) => {
  const texts: string[] = []
  const span = (_kind: string, { text }: { text: string }) => texts.push(text)
  const context = { control: { evidence: () => undefined }, run: { timeline: { span } } }
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- A whole one needs a cluster.
  await new Checks(context as never, subject)[method](step)
  expect(texts).toEqual([expected])
})
