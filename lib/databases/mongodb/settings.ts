import { iniParser, parseYaml } from '../../discovery/server-config/formats.ts'
import { mountsFile } from '../../discovery/server-config/pod-config.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'

export const MONGOD: Dialect = {
  files: /\.(conf|ya?ml)$/,
  // mongod still reads its old format, `replSet=rs0`.
  parse: (text) =>
    parseYaml(text) ?? (/^replSet *=/m.test(text) ? iniParser(/^$/)(text) : undefined),
  programs: /^(mongod?|mongodb(-.*-server)?|percona-server-mongodb)$/,
  flagVariables: /^MONGODB_EXTRA_FLAGS$/,
  // Only Bitnami's image reads variables, and names its file so.
  ignoresVariables: (pod) => mountsFile(pod, 'mongodb.conf'),
  isNested: true,
}
