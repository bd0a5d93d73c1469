import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { $ } from 'zx/core'

/**
 * An authority whose client certificates are valid for seconds, and a credential plugin that gives
 * them.
 */
export interface ShortCertificates extends AsyncDisposable {
  readonly dir: string
  readonly authority: string
  /** The plugin. With the argument `silent` it doesn't say when its certificate expires. */
  readonly command: string
  /** The newest certificate and its key. */
  readonly certificate: string
  readonly key: string
  /** Makes a new certificate without the plugin. */
  issue(): Promise<void>
  /** The number of certificates so far. */
  issued(): Promise<number>
}

const SETTINGS = `
[ca]
default_ca = own
[own]
database = index.txt
new_certs_dir = .
certificate = ca.crt
private_key = ca.key
rand_serial = yes
default_md = sha256
policy = any
unique_subject = no
[any]
organizationName = supplied
commonName = supplied
`

/** Makes the authority with openssl. The certificates are those of a cluster's administrator. */
export async function startShortCertificates(lifeSeconds: number): Promise<ShortCertificates> {
  const dir = await mkdtemp(join(tmpdir(), 'zonefall-short-'))
  const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes']
  const openssl = (...args: readonly string[]) => $({ cwd: dir, quiet: true })`openssl req ${args}`
  const authority = join(dir, 'ca.crt')
  await openssl('-x509', ...newKey, '-subj', '/CN=short', '-keyout', 'ca.key', '-out', authority)
  const who = '/O=system:masters/CN=admin'
  await openssl(...newKey, '-subj', who, '-keyout', 'client.key', '-out', 'client.csr')
  await writeFile(join(dir, 'settings'), SETTINGS)
  await writeFile(join(dir, 'index.txt'), '')
  const command = join(dir, 'plugin')
  await writeFile(
    command,
    `#!/bin/sh
set -e
cd ${dir}
end=$(($(date +%s) + ${lifeSeconds}))
openssl ca -batch -notext -config settings -startdate 20200101000000Z \\
  -enddate $(date -u -d @$end +%Y%m%d%H%M%SZ) -in client.csr -out new.crt 2> log
mv new.crt client.crt
pem() { awk '{ printf "%s\\\\n", $0 }' $1; }
expiry="\\"expirationTimestamp\\":\\"$(date -u -d @$end +%Y-%m-%dT%H:%M:%SZ)\\","
if [ "$1" = silent ]; then expiry=; fi
cat <<END
{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{$expiry
"clientCertificateData":"$(pem client.crt)","clientKeyData":"$(pem client.key)"}}
END
`,
  )
  await chmod(command, 0o700)
  return {
    dir,
    authority,
    command,
    certificate: join(dir, 'client.crt'),
    key: join(dir, 'client.key'),
    issue: async () => void (await $({ quiet: true })`${command}`),
    issued: async () => (await readFile(join(dir, 'index.txt'), 'utf8')).split('\n').length - 1,
    [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }),
  }
}
