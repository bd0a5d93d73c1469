import type { Orders, Part } from './agenda.ts'

/**
 * What one of a zone's pods gets of its client's orders. They share the background load, and the first one also
 * sends the logged load. The others get an empty list in its place, which tells them the database.
 *
 * @param part among all pods of the zone
 * @param present the parts whose pods are not lost. They share a list of reads.
 */
export function ordersOfPart(orders: Orders, part: Part, present: readonly number[]): Orders {
  const { process, zone } = orders
  const first = 'plan' in orders ? undefined : orders.operations[0]
  const isShared = 'plan' in orders ? orders.plan.background : first?.background
  if (!isShared) return part.at === 0 ? orders : { process, zone, operations: [] }
  if ('plan' in orders) return { ...orders, part }
  const turn = present.indexOf(part.at)
  const operations = orders.operations
    .filter((_, at) => at % present.length === turn)
    .map((one, at) => Object.assign({}, one, { index: (first?.index ?? 0) + at }))
  return { ...orders, operations }
}
