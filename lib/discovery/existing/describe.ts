import { checkLabel } from '../../base/wording/check-label.ts'
import { productTitle } from '../recognition/products.ts'
import { allDatabases } from '../recognition/known-databases.ts'
import type { ExistingDatabase } from '../../base/model/existing-database.ts'
import { cleanLine } from '../../base/std/text.ts'
import type { Discovery } from './find-existing.ts'

/** What was found, as pairs of a subject and a text. */
export function factsOf({ found, candidate, notes }: Discovery): [subject: string, text: string][] {
  const { workload, companions, access, services } = found
  const { tls, writesTo } = access
  const members = candidate.servers.flatMap((part) => part.members)
  const those = (wanted: string): string =>
    companions
      .flatMap(({ role, kind, name }) => (role === wanted ? `${kind} ${name}` : []))
      .join(', ')
  const all: [string, string][] = [
    ['protocol', `${titleOf(found)}, port ${workload.port} of container ${workload.container}`],
    ['servers', members.map(({ name, zone }) => `${name} (${zone ?? 'no zone'})`).join(', ')],
    ['selector', found.pods.selector],
    ['voters', those('witness')],
    ['proxies', those('proxy')],
    [
      'Services',
      services.join(', ') + (writesTo === undefined ? '' : `; writes go to ${writesTo}`),
    ],
    ['login', loginText(found)],
    ['TLS', tls ? `the CA in key ${tls.caKey} of Secret ${tls.secret}` : 'no CA is used'],
    ...notes.map((note): [string, string] => ['note', note]),
  ]
  return all.filter(([, text]) => text !== '').map(([subject, text]) => [subject, cleanLine(text)])
}

export function discoveryText(discovery: Discovery): string[] {
  const lines = factsOf(discovery).map(
    ([subject, text]) => `  ${checkLabel(subject).padEnd(11)} ${text}`,
  )
  return [`Found ${discovery.found.name}:`, ...lines]
}

function titleOf({ database, workload: { image = '' } }: ExistingDatabase): string {
  const facts = allDatabases().find(({ name }) => name === database)
  return facts ? productTitle(facts, [image]) : database
}

function loginText({ access: { credentials }, makesSecret }: ExistingDatabase): string {
  if (!credentials) return 'none found'
  if (makesSecret) return "from the pods' variables; the run keeps it in a Secret until it ends"
  const { secret, username, usernameKey, passwordKey } = credentials
  return username === undefined
    ? `keys ${usernameKey} and ${passwordKey} of Secret ${secret}`
    : `user ${username}, key ${passwordKey} of Secret ${secret}`
}
