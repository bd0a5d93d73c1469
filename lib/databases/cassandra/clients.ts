/** What scripts may say to Cassandra. */
import { Configuration } from '../../discovery/server-config/configuration.ts'
import type { Client } from '../../discovery/server-config/requests.ts'
import { showsAllCopies } from './keyspaces/in-scripts.ts'

const HARMLESS_CQL =
  /^(SELECT|DESC(RIBE)?|SHOW|LIST|USE|CONSISTENCY|CREATE|ALTER|DROP|TRUNCATE|INSERT|UPDATE|DELETE|COPY|BEGIN|APPLY|GRANT|REVOKE|EXIT|QUIT)\b/i
const HARMLESS_COMMAND =
  /^(status\w*|info|ring|version|describe\w+|gossipinfo|get\w+|\w+stats|enable\w+|drain|flush|stopdaemon|repair|cleanup|compact|garbagecollect|upgradesstables|(clear|list)?snapshots?)\b/
const LEAVES = /\b(decommission|remove_?node|assassinate(Endpoint)?)\b/i

export const CASSANDRA_CLIENTS: readonly Client[] = [
  {
    program: /^cqlsh$/,
    language: { option: /^(-e|--execute=?)/, files: /\.cql$/ },
    libraries: /\bcassandra(\.cluster|-driver)\b/,
    understands: ({ text }, { pod }) =>
      /^(CREATE|ALTER) (KEYSPACE|SCHEMA)\b/i.test(text)
        ? !/durable_writes\W+false/i.test(text) && showsAllCopies(new Configuration([pod]))
        : HARMLESS_CQL.test(text),
  },
  {
    program: /^nodetool$/,
    options: /^(-(h|p|u|pw|pwf)|--(host|port|username|password(-file)?))$/,
    asks: /^(status\w*|info|ring|version|describe\w+|\w+stats|(clear|list)?snapshots?)\b/,
    // A restart turns these on again.
    understands: ({ text, role }) =>
      HARMLESS_COMMAND.test(text) || (role === 'preStop' && text.startsWith('disable')),
    leaves: LEAVES,
  },
  // The management API, Jolokia and ScyllaDB's API take the commands of nodetool over HTTP.
  { program: /^(curl|wget)$/, understands: ({ text }) => !LEAVES.test(text), leaves: LEAVES },
]
