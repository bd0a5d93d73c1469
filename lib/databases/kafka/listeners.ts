import { isCertain } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import type { Listener } from '../../discovery/topology/listener.ts'
import { KAFKA } from './settings.ts'

/** The listeners of brokers and controllers. Those that suit a client best come first. */
export function listenersIn(config: Configuration): Listener[] {
  const settings = config.settings(KAFKA)
  const listed = (setting: string): string[] =>
    settings
      .values(setting)
      .filter(isCertain)
      .flatMap(({ value }) => value.toUpperCase().split(/\s*,\s*/))
  const cluster = config.label(/^strimzi\.io\/cluster$/)
  const found = [...new Set(listed('listeners'))].flatMap((address) => {
    const [, name, port] = /^([\w-]+):\/\/.*:(\d+)$/.exec(address) ?? []
    if (name === undefined) return []
    const mapped = listed('listener.security.protocol.map').find((one) =>
      one.startsWith(`${name}:`),
    )
    const [, sasl, transport] =
      /^(SASL_)?(SSL|PLAINTEXT)$/.exec(mapped?.split(':')[1] ?? name) ?? []
    const needsCertificate = listed(`listener.name.${name}.ssl.client.auth`).includes('REQUIRED')
    const listener: Listener = {
      port: Number(port),
      needsCertificate,
      ...(transport && { hasTls: transport === 'SSL' }),
      ...(listed('controller.listener.names').includes(name) && { helper: 'controller' }),
      ...(cluster && { caSecret: `${cluster}-cluster-ca-cert` }),
    }
    // Without such hurdles, the listener between brokers is often the only one for pods.
    const isPrivate =
      listed('inter.broker.listener.name').includes(name) &&
      (needsCertificate || sasl !== undefined || cluster !== undefined)
    return { listener, rank: isPrivate ? 2 : Number(needsCertificate) }
  })
  return found.toSorted((a, b) => a.rank - b.rank).map(({ listener }) => listener)
}
