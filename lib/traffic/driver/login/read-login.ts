import { type Cluster, explainApiError } from '../../../cluster/kube/client/cluster.ts'
import type { DatabaseAccess } from '../../../base/model/database-access.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import { addSecret } from '../../../base/std/known-secrets.ts'
import { ownFile } from '../../../base/std/installation.ts'
import type { DatabaseLogin } from './login.ts'

/**
 * Reads a database's login from the Secrets of a namespace; empty if its settings name no Secret.
 *
 * @throws PreflightError that names the Secret and the missing key, but shows nothing of the
 *   content
 */
export async function readLogin(
  cluster: Cluster,
  namespace: string,
  { credentials, tls }: DatabaseAccess,
): Promise<DatabaseLogin> {
  const login: { -readonly [Key in keyof DatabaseLogin]: DatabaseLogin[Key] } = {}
  if (credentials) {
    const { secret, username, usernameKey, passwordKey, helperPasswordKey, database } = credentials
    const value = await readSecret(cluster, namespace, secret)
    login.credentials = {
      username: username ?? value(usernameKey),
      password: value(passwordKey),
      ...(helperPasswordKey !== undefined && { helperPassword: value(helperPasswordKey) }),
      ...(database === undefined ? {} : { database }),
    }
  }
  if (tls) {
    const { caKey, certKey, keyKey, serverName } = tls
    const value = await readSecret(cluster, namespace, tls.secret)
    login.tls = {
      ca: value(caKey),
      ...(certKey === undefined ? {} : { cert: value(certKey) }),
      ...(keyKey === undefined ? {} : { key: value(keyKey) }),
      ...(serverName === undefined ? {} : { serverName }),
    }
  }
  // An operator may have made them, so nobody has read them yet.
  for (const secret of [
    login.credentials?.password,
    login.credentials?.helperPassword,
    login.tls?.key,
  ])
    addSecret(secret ?? '')
  return login
}

async function readSecret(
  cluster: Cluster,
  namespace: string,
  name: string,
): Promise<(key: string) => string> {
  let data: Readonly<Record<string, string>>
  try {
    data = (await cluster.core.readNamespacedSecret({ name, namespace })).data ?? {}
  } catch (error) {
    throw new PreflightError(
      `The Secret ${name} in namespace ${namespace} can't be read: ${explainApiError(error)}`,
      { cause: error },
    )
  }
  return (key) => {
    const packed = data[key]
    if (packed !== undefined) return Buffer.from(packed, 'base64').toString('utf8')
    throw new PreflightError(
      `The Secret ${name} in namespace ${namespace} has no key ${key}, only ${Object.keys(data).join(', ') || 'none'}.`,
      {
        hint: `Name the key in zonefall.config.ts: see ${ownFile('docs/guides/your-database.md')}, “Credentials and TLS”.`,
      },
    )
  }
}
