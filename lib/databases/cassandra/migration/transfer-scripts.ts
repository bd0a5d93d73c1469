import { InconclusiveError } from '../../../base/model/errors.ts'
import { shellWord } from '../../../base/std/shell-word.ts'
import { LEGACY_DATA } from './legacy-user-data.ts'

/** Name of the snapshot that `nodetool` makes of the sample. */
const SNAPSHOT = 'transfers'
const HTTPS_PORT = 8443
const SERVER = '/run/transfers'

/** A table whose rows are moved somewhere else. */
export interface SampledTable {
  readonly keyspace: string
  readonly table: string
}

/**
 * The first lines of the scripts below. A script measures each stage itself, where it runs. The
 * time to send the command to the machine is not counted, because a person at the machine doesn't
 * have it.
 */
const HEAD = `set -euo pipefail
now_ms() { echo $(( $(date +%s%N) / 1000000 )); }
took() { echo "took $1 $(( $(now_ms) - $2 ))"; }
`

/** Milliseconds by stage, from a script's output. */
function stageTimes(output: string): Readonly<Record<string, number>> {
  const lines = [...output.matchAll(/^took (\S+) (\d+)$/gm)]
  return Object.fromEntries(lines.map(([, stage = '', ms]) => [stage, Number(ms)]))
}

/** The time of a stage that a script must have reported. @throws InconclusiveError without it */
export function stageTime(output: string, stage: string): number {
  const { [stage]: ms } = stageTimes(output)
  if (ms !== undefined) return ms
  throw new InconclusiveError(`No time of "${stage}" is in what was printed: ${output.slice(-300)}`)
}

/** Folder of a table's snapshot on the mounted volume, as a pattern for the shell. */
const snapshotFolder = (root: string, { keyspace, table }: SampledTable): string =>
  `${shellWord(`${root}/data/${keyspace}/${table}`)}-*/snapshots/${SNAPSHOT}`

/**
 * Runs on a legacy machine: makes a snapshot of the table and prints the size of its files in
 * bytes.
 */
export const snapshotScript = (table: SampledTable): string => `${HEAD}
nodetool flush ${shellWord(table.keyspace)} > /dev/null
nodetool snapshot -t ${SNAPSHOT} ${shellWord(table.keyspace)} > /dev/null
cd ${snapshotFolder(LEGACY_DATA, table)}
cat ./*-big-* | wc -c
`

/**
 * Arranges a snapshot's files as sstableloader needs them, in a folder with the name of the
 * target's keyspace and table. It makes hard links and copies nothing.
 */
export const layOutScript = (root: string, from: SampledTable, into: string): string => `${HEAD}
folder=${shellWord(loadFolder(root, from, into))}
mkdir -p "$folder"
ln -f ${snapshotFolder(root, from)}/*-big-* "$folder"/
`

/** The folder with the files for a keyspace, ready to be loaded. */
export const loadFolder = (root: string, { table }: SampledTable, into: string): string =>
  `${root}/transfers/${into}/${table}`

/** Streams a folder into the ring of these nodes. The stages are `start` and `load`. */
export const loadScript = (folder: string, nodes: readonly string[]): string => `${HEAD}
log=$(mktemp)
began=$(now_ms)
if ! sstableloader -d ${shellWord(nodes.join(','))} ${shellWord(folder)} > "$log" 2>&1; then
  tr '\\r' '\\n' < "$log" | grep -vE '^[[:space:]]+(at|\\.\\.\\.) ' | tail -5 >&2
  exit 1
fi
total=$(( $(now_ms) - began ))
# By its own word; what is left is how long a JVM takes to start and to end.
load=$(grep 'Total duration' "$log" | grep -o '[0-9]*' | tail -1)
echo "took load $load"
echo "took start $(( total - load ))"
`

/**
 * Runs on a legacy machine: serves a folder over HTTPS. It prints its certificate, then the files'
 * names.
 */
export const serveScript = (folder: string, address: string): string => `${HEAD}
mkdir -p ${SERVER}
cd ${SERVER}
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=legacy \\
  -addext subjectAltName=IP:${address} -keyout key.pem -out cert.pem 2> /dev/null
cat > server.py << 'PYTHON'
import functools, http.server, ssl
files = functools.partial(http.server.SimpleHTTPRequestHandler, directory=${JSON.stringify(folder)})
server = http.server.ThreadingHTTPServer(('', ${HTTPS_PORT}), files)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain('cert.pem', 'key.pem')
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
PYTHON
setsid nohup python3 server.py > server.log 2>&1 < /dev/null &
echo $! > pid
for _ in $(seq 100); do
  if (exec 3<> /dev/tcp/${address}/${HTTPS_PORT}) 2> /dev/null; then
    cat cert.pem
    ls ${shellWord(folder)}
    exit 0
  fi
  sleep 0.2
done
tail -3 server.log >&2
exit 1
`

/** Runs on a legacy machine: ends the server of `serveScript`. */
export const stopServingScript = `kill "$(cat ${SERVER}/pid)"`

/** Runs in a pod: fetches files over HTTPS from an address to its disk. The stage is `copy`. */
export const fetchScript = (
  address: string,
  certificate: string,
  files: readonly string[],
  folder: string,
): string => `${HEAD}
mkdir -p ${shellWord(folder)}
cd ${shellWord(folder)}
cat > /tmp/legacy.pem << 'PEM'
${certificate.trim()}
PEM
cat > /tmp/fetch.py << 'PYTHON'
import shutil, ssl, sys, urllib.request
context = ssl.create_default_context(cafile='/tmp/legacy.pem')
for name in sys.argv[1:]:
    with urllib.request.urlopen('https://${address}:${HTTPS_PORT}/' + name, context=context) as answer, open(name, 'wb') as file:
        shutil.copyfileobj(answer, file, 1 << 20)
PYTHON
began=$(now_ms)
python3 /tmp/fetch.py ${files.map((file) => shellWord(file)).join(' ')}
sync
took copy "$began"
`

/**
 * Runs on a legacy machine: copies a folder's files to a new volume. The stages are `format` and
 * `copy`.
 */
export const copyToVolumeScript = (
  device: string,
  from: SampledTable,
  into: string,
): string => `${HEAD}
for _ in $(seq 100); do
  if [ -b ${shellWord(device)} ]; then break; fi
  sleep 0.2
done
mount=/mnt/transfers
began=$(now_ms)
mkfs.ext4 -q ${shellWord(device)}
mkdir -p $mount
mount ${shellWord(device)} $mount
took format "$began"
folder=$mount${shellWord(loadFolder('', from, into))}
mkdir -p "$folder"
began=$(now_ms)
cp ${snapshotFolder(LEGACY_DATA, from)}/*-big-* "$folder"/
sync
took copy "$began"
umount $mount
`
