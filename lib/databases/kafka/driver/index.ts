import type { Connection, Driver } from '../../../traffic/driver/index.ts'
import type { Details, Options } from '../cluster.ts'
import { Brokers } from './brokers.ts'
import { hangUp, isLoginError, type To } from './connect.ts'
import { hasCode, NOT_SENT } from './errors.ts'
import { connectToMember, memberStatus, readStorage } from './member.ts'
import { TestTopic } from './test-topic.ts'

const driver: Driver<Options, Details> = {
  shared: true,
  open: (to) => (to.role === 'member' ? openMember(to) : openClient(to)),
  async inspect(to) {
    const connection = await connectToMember(to)
    return readStorage(connection).finally(() => hangUp(connection))
  },
  // A leader that steps down reports NOT_LEADER_OR_FOLLOWER also for a write that it has passed on.
  isRefusal: (error) => hasCode(error, NOT_SENT, 'NOT_ENOUGH_REPLICAS'),
  isLoginError,
}
export default driver

async function openClient(to: To): Promise<Connection<Details>> {
  const brokers = new Brokers(to)
  try {
    await brokers.bootstrap()
    return new TestTopic(brokers, to)
  } catch (error) {
    brokers.close()
    throw error
  }
}

/** A controller's listener has a login of its own, so only the brokers are asked about the controllers. */
async function openMember(to: To): Promise<Connection<Details>> {
  const refuse = (): Promise<never> => Promise.reject(new Error('A member only gives its status.'))
  const methods = { setUp: refuse, tearDown: refuse, add: refuse, list: refuse }
  if (to.helper !== undefined) return { ...methods, close: () => undefined }
  const connection = await connectToMember(to)
  return { ...methods, status: () => memberStatus(connection), close: () => hangUp(connection) }
}
