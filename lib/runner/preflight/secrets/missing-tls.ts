import { literal } from '../../../discovery/existing/choices.ts'
import { variablesOf } from '../../../cluster/manifests/workload/variables.ts'
import { statefulSetSchema } from '../../../cluster/manifests/workload/workload-schema.ts'
import { parse } from '../../../cluster/manifests/parse-object.ts'
import type { DatabaseAccess } from '../../../base/model/database-access.ts'
import type { DatabaseFacts } from '../../../base/model/database-facts.ts'
import type { Inventory } from '../../../discovery/recognition/inventory.ts'
import { serversOf } from '../../../discovery/recognition/servers.ts'
import { systemOf } from '../../../discovery/recognition/known-databases.ts'
import { hasSetting } from '../../../discovery/server-config/turned-on.ts'

/**
 * A warning if the servers seem to demand TLS or a client certificate, and the settings give clients
 * none. It is no refusal, because a script may leave a setting out, or open a second port.
 */
export function noteOnMissingTls(
  { objects, servers }: Inventory,
  database: DatabaseFacts,
  { setup, given }: { readonly setup: string; readonly given: DatabaseAccess | undefined },
): string | undefined {
  const patterns = systemOf(database)?.tls
  if (!patterns || given?.tls?.certKey !== undefined) return undefined
  const [server] = serversOf(servers, database).filter(
    ({ one }) => one.object.kind === 'StatefulSet',
  )
  if (!server?.memberOf) return undefined
  const { text } = server.memberOf.config
  const needsCertificate = hasSetting(text, patterns.needsCertificate)
  if (!hasSetting(text, patterns.required) || (given?.tls && !needsCertificate)) return undefined
  const { containers, volumes } = parse(statefulSetSchema, server.one).spec.template.spec
  const mountedSecrets = containers
    .filter(({ name }) => name === server.container.name)
    .flatMap((container) => variablesOf(container, volumes, objects).mountedSecrets ?? [])
  const withCa = mountedSecrets.filter(({ keys }) => keys?.includes('ca.crt'))
  const secret = given?.tls?.secret ?? (withCa.length === 1 ? withCa[0]?.secret : undefined)
  const tls = literal({
    secret: secret ?? 'NAME',
    caKey: given?.tls?.caKey ?? 'ca.crt',
    ...(needsCertificate && { certKey: 'tls.crt', keyKey: 'tls.key' }),
  })
  const demand = needsCertificate ? 'TLS with a client certificate' : 'TLS'
  // Some servers ask for one by default, which no pattern can see.
  const more = needsCertificate
    ? ''
    : '\n  If it asks clients for a certificate, also set certKey and keyKey.'
  return `${database.title} seems to demand ${demand}, so it may refuse zonefall's clients. Add this to zonefall.config.ts:\n  databases: { '${setup}': { tls: ${tls} } }${more}`
}
