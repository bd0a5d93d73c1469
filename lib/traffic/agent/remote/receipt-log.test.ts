import { expect, test } from 'vitest'
import { ReceiptLog } from './receipt-log.ts'
import { RemoteAgent } from './remote-agent.ts'

test('each process of an agent is told the sample and every receipt once', async () => {
  const log = new ReceiptLog()
  const status = { incarnation: 1, clockNs: 1, phase: 'loaded', clients: [], lastChunk: 0 } as const
  const told: string[] = []
  const call = async (_method: string, _path: string, body = ''): Promise<string> => {
    const { sample = '-', receipts } = JSON.parse(body)
    told.push(`${sample} ${receipts.length} from ${receipts[0]?.value}`)
    return JSON.stringify(agent.status)
  }
  const transport = { name: 'proxy', call, close: () => undefined } as const
  const agent: RemoteAgent = new RemoteAgent({ zone: 'a', pod: 'a' }, transport, () => 0, log)
  agent.status = { ...status, clients: [] }
  await agent.passReceipts()
  log.addSample('7')
  await agent.passReceipts()
  log.add(Array.from({ length: 1001 }, (_, at) => ({ key: 's', value: `${at}`, receipt: '1' })))
  await agent.passReceipts()
  await agent.passReceipts()
  agent.status = { ...status, clients: [], incarnation: 2 }
  await agent.passReceipts()
  expect(told).toEqual([
    '7 0 from undefined',
    '- 1000 from 0',
    '- 1 from 1000',
    '7 1000 from 0',
    '- 1 from 1000',
  ])
})
