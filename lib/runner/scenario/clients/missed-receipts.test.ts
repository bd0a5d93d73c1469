import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Receipt } from '../../../base/model/load.ts'
import { addSecret } from '../../../base/std/known-secrets.ts'
import { keepMissedReceipts } from '../../../report/missed-receipts.ts'
import { pairOtherRows } from '../../../traffic/driver/load/other-rows.ts'
import { receiptText } from '../../../traffic/driver/load/receipt-text.ts'
import { missedReceiptOf } from './missed-receipts.ts'

/** The file and the result of one lost write, in whose place `find` has returned this row. */
async function keptOf(receipt: Receipt, row: unknown): Promise<{ csv: string; result: string }> {
  const [other] = pairOtherRows([receipt], [row], [-1])
  const write = { receipt: receiptText(receipt), doneNs: 0, zone: 'a' }
  const missed = missedReceiptOf({ write, isLost: true, other: { ...other!, value: '1' } }, 0)
  await using dir = await mkdtempDisposable(join(tmpdir(), 'zonefall-receipts-'))
  const kept = await keepMissedReceipts(dir.path, 'a', [missed])
  return { csv: await readFile(join(dir.path, kept!.file!), 'utf8'), result: JSON.stringify(kept) }
}

test.for<[string, (secret: string) => Receipt]>([
  ['a field', (secret) => ({ id: 7, key: secret })],
  ['a list', (secret) => [7, [secret]]],
  ['the whole receipt', (secret) => secret],
  ['a field password', (secret) => ({ id: 7, password: secret.toUpperCase() })],
  ['an inner field password', (secret) => ({ id: 7, user: { password: secret.toUpperCase() } })],
])('a secret in %s is hidden in every column', async ([, receiptWith]) => {
  addSecret('examplesecret1')
  addSecret('examplesecret2')
  const { csv, result } = await keptOf(receiptWith('examplesecret1'), receiptWith('examplesecret2'))
  expect(csv).toContain('[redacted]')
  expect(csv + result).not.toMatch(/examplesecret/i)
})

test('the column of JSON has the exact values, also those that get an apostrophe', async () => {
  addSecret('123456')
  const receipt = { note: 'thanks ;-)', id: 91_234_567n }
  const { csv } = await keptOf(receipt, {})
  const [, json = ''] = /,"(\{""note.*)"\r\n$/.exec(csv) ?? []
  expect(csv).toContain(`"thanks ;'-)",91234567,`)
  expect(JSON.parse(json.replaceAll('""', '"'))).toEqual(JSON.parse(receiptText(receipt)))
})
