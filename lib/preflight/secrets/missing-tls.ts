import { literal } from '../../existing/choices.ts'
import type { ManifestObject } from '../../manifests/manifest-object.ts'
import { variablesOf } from '../../manifests/workload/variables.ts'
import type { DatabaseAccess } from '../../model/database-access.ts'
import type { DatabaseFacts } from '../../model/database-facts.ts'
import { configMapsIn } from '../../recognition/config-maps.ts'
import { discoverServers, serversOf } from '../../recognition/discover-servers.ts'
import { systemOf } from '../../recognition/known-databases.ts'
import { Configuration } from '../../server-config/configuration.ts'
import { podConfigOf } from '../../server-config/pod-config.ts'
import { hasSetting } from '../../server-config/turned-on.ts'

/**
 * A warning if the servers seem to demand TLS or a client certificate, and the settings give clients
 * none. It is no refusal, because a script may leave a setting out, or open a second port.
 */
export function noteOnMissingTls(
  objects: readonly ManifestObject[],
  database: DatabaseFacts,
  { setup, given }: { readonly setup: string; readonly given: DatabaseAccess | undefined },
): string | undefined {
  const patterns = systemOf(database)?.tls
  if (!patterns || given?.tls?.certKey !== undefined) return undefined
  const [server] = serversOf(discoverServers(objects), database)
  if (!server?.memberOf) return undefined
  const configMaps = configMapsIn(objects)
  const { text } = new Configuration(
    server.memberOf.parts.map(({ name, template }) => podConfigOf(name, template, configMaps)),
  )
  const needsCertificate = hasSetting(text, patterns.needsCertificate)
  if (!hasSetting(text, patterns.required) || (given?.tls && !needsCertificate)) return undefined
  const { mountedSecrets = [] } = variablesOf(
    server.container,
    server.template.spec.volumes,
    objects,
  )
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
