import { Agent, type IncomingMessage, request } from 'node:http'
import { text } from 'node:stream/consumers'
import type { ConnectOptions, Driver } from 'zonefall/driver'

/** The fields that this driver reads from the answers of etcd's JSON gateway. */
interface Answer {
  readonly header: { readonly member_id: string }
  readonly kvs?: readonly { readonly key: string }[]
  readonly leader?: string
  readonly errors?: readonly string[]
}

/** Each id is a key: `DATA_NAME/SET/ID`. Every member takes writes, and reads are linearizable. */
const driver: Driver = {
  async open(to) {
    const agent = new Agent({ keepAlive: true, lookup: to.lookup })
    const call = (path: string, body: object): Promise<Answer> => post(to, agent, path, body)
    const folderOf = (set: string): string => `${to.dataName}/${encodeURIComponent(set)}`
    // Fails here if the server is gone, so that zonefall knows that no write was sent.
    await call('kv/range', { key: base64(to.dataName), serializable: true })
    return {
      setUp: () => Promise.resolve(),
      async tearDown() {
        await call('kv/deleterange', below(to.dataName))
      },
      async add(set, id) {
        await call('kv/put', { key: base64(`${folderOf(set)}/${id}`) })
      },
      async list(set) {
        const { kvs = [] } = await call('kv/range', { ...below(folderOf(set)), keys_only: true })
        const keys = kvs.map(({ key }) => Buffer.from(key, 'base64').toString())
        return keys.map((key) => key.slice(folderOf(set).length + 1))
      },
      async status() {
        // The errors include alarms, and "no leader".
        const { header, leader, errors = [] } = await call('maintenance/status', {})
        return { isPrimary: leader === header.member_id, problems: errors }
      },
      close: () => agent.destroy(),
    }
  },
}
export default driver

/** The range of the keys in a folder. `0` is the character after `/`. */
function below(folder: string): { key: string; range_end: string } {
  return { key: base64(`${folder}/`), range_end: base64(`${folder}0`) }
}

function base64(plain: string): string {
  return Buffer.from(plain).toString('base64')
}

async function post(to: ConnectOptions, agent: Agent, path: string, body: object): Promise<Answer> {
  const { host, port, signal } = to
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request({ agent, host, port, signal, method: 'POST', path: `/v3/${path}` }, resolve)
      .on('error', reject)
      .end(JSON.stringify(body))
  })
  const answer = await text(response)
  if (response.statusCode !== 200) throw new Error(`etcd answered ${answer.trim()}`)
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- etcd's API defines the fields
  return JSON.parse(answer) as Answer
}
