import type { Connection } from '../../../base/model/driver.ts'
import type { OperationAnswer, PlannedOperation } from '../../../base/model/operation.ts'

/** `add` and `list` of a connection that has `run`. */
export function setsByRun(run: NonNullable<Connection['run']>): Pick<Connection, 'add' | 'list'> {
  const send = async (
    operation: Pick<PlannedOperation, 'kind' | 'key' | 'value'>,
  ): Promise<OperationAnswer> => {
    const answer = await run({ ...operation, index: 0, dueNs: 0 }, () => undefined)
    if (answer.outcome !== 'ok') throw new Error(answer.error)
    return answer
  }
  return {
    async add(key, value) {
      await send({ kind: 'insert', key, value })
    },
    async list(key) {
      const { found = [] } = await send({ kind: 'read-set', key })
      return found.map(({ value }) => value)
    },
  }
}
