import { mock } from 'node:test'
import { CqlError, PodSession } from '../../lib/databases/cassandra/driver/pod-session.ts'
import { PodConnection, type SqlDriver } from '../../lib/databases/sql/pod-connection.ts'
import { PodPortForward } from '../../lib/cluster/kube/streams/port-forward.ts'
import type { Connection, Driver } from '../../lib/base/model/driver.ts'

/** Gets the answer to a question: from the server, or from a recording. */
export type Ask = <Answer>(question: string, live: () => Promise<Answer>) => Promise<Answer>

/** Patroni is asked over HTTP, and has the same configuration on all members. */
export const PATRONI = { port: 8008, path: '/config', question: 'patroni /config' } as const

/** With a pod and its port, the question how a server keeps its data. */
export const INSPECT = 'inspect'

/**
 * Passes every question that the harness asks a server through `ask`: SQL, CQL and a driver's
 * `status()` and `inspect()`. The code that reads the answers stays as it is.
 *
 * @param isLive false if there are no servers to connect to
 * @returns a function to call once for each driver
 */
export function tapServers(ask: Ask, isLive: boolean): (driver: Driver) => void {
  tapSql(ask, isLive)
  tapCql(ask)
  const targets = new Map<number, string>()
  const openForward = PodPortForward.open.bind(PodPortForward)
  mock.method(PodPortForward, 'open', async (...args: Parameters<typeof openForward>) => {
    const forward = await openForward(...args)
    targets.set(forward.localPort, `${forward.target.pod}:${forward.target.port}`)
    return forward
  })
  const tapped = new Set<Driver>()
  return (driver) => {
    if (tapped.has(driver)) return
    tapStatus(ask, driver, targets)
    const inspect = driver.inspect?.bind(driver)
    if (inspect)
      driver.inspect = (to) => ask(`${INSPECT} ${targets.get(to.port)}`, () => inspect(to))
    tapped.add(driver)
  }
}

function tapSql(ask: Ask, isLive: boolean): void {
  const open = PodConnection.open.bind(PodConnection)
  mock.method(PodConnection, 'open', (...[driver, ...rest]: Parameters<typeof open>) => {
    const connect: SqlDriver['connect'] = async (...args) => {
      const link = isLive ? await driver.connect(...args) : undefined
      return {
        query: (statement, parameters) =>
          ask(
            `sql ${rest[1].pod} ${statement} ${JSON.stringify(parameters)}`,
            async () => (await link?.query(statement, parameters)) ?? [],
          ),
        destroy: () => link?.destroy(),
      }
    }
    return open({ ...driver, connect }, ...rest)
  })
}

function tapCql(ask: Ask): void {
  // oxlint-disable-next-line typescript/unbound-method -- it is called with its session below
  const { execute } = PodSession.prototype
  mock.method(
    PodSession.prototype,
    'execute',
    async function (this: PodSession, ...args: Parameters<typeof execute>) {
      const live = (): ReturnType<typeof execute> =>
        execute.apply(this, args).catch((error: unknown) => {
          throw error instanceof CqlError ? error.cause : error
        })
      return ask(`cql ${this.pod} ${JSON.stringify(args)}`, live).catch((cause: unknown) => {
        throw new CqlError(this.pod, args[2].consistency, cause)
      })
    },
  )
}

/** @param targets the pod and port behind each local port */
function tapStatus(ask: Ask, driver: Driver, targets: ReadonlyMap<number, string>): void {
  const open = driver.open.bind(driver)
  const unused = (): Promise<never> => Promise.reject(new Error('Only status() is recorded.'))
  const member = (to: Parameters<typeof open>[0]): Connection => ({
    status: () =>
      ask(`status ${targets.get(to.port)}`, async () => {
        const connection = await open(to)
        try {
          return (await connection.status?.()) ?? { problems: [] }
        } finally {
          await connection.close()
        }
      }),
    setUp: unused,
    tearDown: unused,
    add: unused,
    list: unused,
    close: () => undefined,
  })
  driver.open = async (to) => (to.role === 'member' ? member(to) : open(to))
}
