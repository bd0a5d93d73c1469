import { totalmem } from 'node:os'
import { mostNodesIn } from '../../lib/base/model/lab-shape.ts'
import { LabRefusal } from '../std/lab-error.ts'

/** @throws LabRefusal if this machine's memory can't hold so many nodes */
export function refuseTooManyNodes(nodes: number, memoryBytes: number = totalmem()): void {
  const most = mostNodesIn(memoryBytes)
  if (nodes <= most) return
  throw new LabRefusal(
    `the lab would have ${nodes} nodes, and this machine's ${Math.round(memoryBytes / 2 ** 30)} GiB of memory hold ${most}`,
    { hint: 'Ask for fewer nodes, or use a larger machine.' },
  )
}
