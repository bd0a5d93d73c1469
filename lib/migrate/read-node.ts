/** Asks a Cassandra node what it has. An instance and its pod get the same questions. */
import { posix } from 'node:path'
import { parseDocument } from 'yaml'
import { z } from 'zod'
import { isRecord, textAt, textsAt, valueAt } from '../base/std/fields.ts'
import { protectionsOf } from './protections.ts'
import {
  type Attached,
  directoriesScript,
  directorySchema,
  type NamedDirectory,
  parseDirectories,
} from './read-directories.ts'
import { parseTables, TABLES_SCRIPT, tablesSchema } from './read-tables.ts'

/** Each part is absent if it couldn't be read. None holds a password. */
export const reportSchema = z.object({
  version: z.string().optional(),
  tables: tablesSchema.optional(),
  protections: z.record(z.string(), z.string()).optional(),
  directories: z.array(directorySchema).optional(),
  /** What its port has answered. A drained node, or one that demands TLS, gives no answer. */
  demandsLogin: z.boolean().optional(),
})
export type NodeReport = z.infer<typeof reportSchema>

/** Runs a bash script where the node is, and returns its output. It rejects if the script fails. */
export type RunScript = (script: string) => Promise<string>

export const CQL_PORT = 9042

/** Prints the server's process id, its storage folder, and the cassandra.yaml that it has loaded. */
const SETTINGS_SCRIPT = `set -e
set -- $(grep -lszE '^org[.]apache[.]cassandra[.]service[.]CassandraDaemon$|^-Dcassandra[.]jmx' /proc/[0-9]*/cmdline)
for one; do if grep -qsx java "\${one%/*}/comm"; then process=\${one%/*}; fi; done
words=$(tr '\\0' '\\n' < "\${process:?}/cmdline")
option() { sed -n "s|^-Dcassandra[.]$1=||p" <<< "$words" | tail -n 1; }
whole() { case $1 in /* | '') echo "$1" ;; *) readlink -e "$process/cwd/$1" ;; esac; }
file=$(option config | sed 's|^file:/*|/|')
IFS=:
for folder in $(sed -nE '/^-(cp|classpath)$/{n;p}' <<< "$words"); do
  folder=$(whole "$folder") || continue
  if [ -z "$file" ] && [ -e "$folder/cassandra.yaml" ]; then file=$folder/cassandra.yaml; fi
done
echo "process \${process##*/} $(whole "$(option storagedir)")"
cat "$file"`

/** Sends CQL's STARTUP, and prints the head of the answer. That needs no password. */
const loginScript = (port: number): string => `for address in 127.0.0.1 $(hostname -i); do
  timeout 10 bash -c 'exec 3<> /dev/tcp/$0/${port} &&
    printf "\\3\\0\\0\\0\\1\\0\\0\\0\\26\\0\\1\\0\\13CQL_VERSION\\0\\5%s" 3.0.0 >&3 &&
    head -c 5 <&3 | od -An -tx1' "$address" && break
done`

/** Only reads, and never throws. */
export async function readNode(run: RunScript, volumes: readonly Attached[]): Promise<NodeReport> {
  // An error could quote a line of cassandra.yaml, which may have a password.
  const ask: RunScript = (script) => run(script).catch(() => '')
  const stored = await ask(TABLES_SCRIPT)
  const {
    pid,
    named,
    protections,
    port = CQL_PORT,
  } = parseSettings(await ask(SETTINGS_SCRIPT)) ?? {}
  const places = pid && named && (await ask(directoriesScript(pid, named, volumes)))
  // The opcode is 2 for READY, and 3 for AUTHENTICATE.
  const opcode = /^ 83 00 00 00 0([23])$/m.exec(await ask(loginScript(port)))?.[1]
  return {
    version: /^ReleaseVersion: (\S+)/m.exec(stored)?.[1],
    tables: parseTables(stored),
    protections,
    directories: places ? parseDirectories(places, named, volumes) : undefined,
    demandsLogin: opcode === undefined ? undefined : opcode === '3',
  }
}

interface Settings {
  readonly pid: string
  readonly named: readonly NamedDirectory[] | undefined
  readonly protections: Record<string, string>
  readonly port: number | undefined
}

/** Reads the output of `SETTINGS_SCRIPT`. */
export function parseSettings(output: string): Settings | undefined {
  const [, pid, storage = '', text = ''] = /^process (\d+) (.*)\n([^]*)/m.exec(output) ?? []
  const document = parseDocument(text, { version: '1.1', uniqueKeys: false })
  const file: unknown = document.errors.length > 0 ? undefined : document.toJS()
  if (pid === undefined || !isRecord(file)) return undefined
  const listed = textsAt(file, 'data_file_directories')
  const data = [
    ...(listed.length > 0 ? listed : [posix.join(storage, 'data')]),
    ...[textAt(file, 'local_system_data_file_directory') ?? []].flat(),
  ]
  const log = textAt(file, 'commitlog_directory') ?? posix.join(storage, 'commitlog')
  const named: NamedDirectory[] = [
    ...data.map((path) => ({ role: 'data' as const, path })),
    { role: 'commit log', path: log },
  ]
  return {
    pid,
    named: named.every(({ path }) => posix.isAbsolute(path)) ? named : undefined,
    protections: protectionsOf((name) => {
      const value = valueAt(file, name)
      return typeof value === 'boolean' ? String(value) : textAt(file, name)
    }),
    port: z.int().safeParse(file['native_transport_port']).data,
  }
}
