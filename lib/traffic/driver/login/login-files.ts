import { readFileSync } from 'node:fs'
import { z } from 'zod'
import type { DatabaseAccess } from '../../../base/model/database-access.ts'
import type { DatabaseLogin } from './login.ts'

/**
 * The folder in which the Secrets are mounted in a client's pod. All keys have names that we chose.
 */
export const LOGIN_FOLDER = '/login'

/**
 * The files of a login that exist. An agent gets only this list and reads the files itself. Their
 * content is in no request, and in no file that an agent keeps.
 */
export const loginFiles = z.object({
  folder: z.string(),
  credentials: z
    .object({
      username: z.string().exactOptional(),
      database: z.string().exactOptional(),
      hasHelperPassword: z.literal(true).exactOptional(),
    })
    .exactOptional(),
  tls: z
    .object({ hasCertificate: z.boolean(), serverName: z.string().exactOptional() })
    .exactOptional(),
  /** The names of the headers, in the order of their files. */
  headers: z.array(z.string()).exactOptional(),
})
export type LoginFiles = z.infer<typeof loginFiles>

/** A part of a projected volume, as Kubernetes writes it. */
export interface SecretProjection {
  readonly secret: {
    readonly name: string
    readonly items: { readonly key: string; readonly path: string }[]
  }
}

/**
 * The volume that a pod must mount at LOGIN_FOLDER, and the files that its client then finds there.
 */
export function loginMount({ credentials, tls, headers }: DatabaseAccess): {
  readonly sources: readonly SecretProjection[]
  readonly files: LoginFiles
} {
  const sources: SecretProjection[] = []
  if (credentials) {
    const { secret: name, username, usernameKey, passwordKey, helperPasswordKey } = credentials
    sources.push(
      projection(name, {
        ...(username === undefined ? { username: usernameKey } : {}),
        password: passwordKey,
        ...(helperPasswordKey !== undefined && { 'helper-password': helperPasswordKey }),
      }),
    )
  }
  const { certKey: cert, keyKey: key, serverName } = tls ?? {}
  const hasCertificate = cert !== undefined && key !== undefined
  if (tls) {
    const own = hasCertificate ? { 'tls.crt': cert, 'tls.key': key } : {}
    sources.push(projection(tls.secret, { 'ca.crt': tls.caKey, ...own }))
  }
  for (const [at, header] of Object.values(headers ?? {}).entries()) {
    sources.push(projection(header.secret, { [`header-${at}`]: header.key }))
  }
  const { username: named, database } = credentials ?? {}
  return {
    sources,
    files: {
      folder: LOGIN_FOLDER,
      ...(headers && { headers: Object.keys(headers) }),
      ...(credentials
        ? {
            credentials: {
              ...(named === undefined ? {} : { username: named }),
              ...(credentials.helperPasswordKey !== undefined && { hasHelperPassword: true }),
              ...(database === undefined ? {} : { database }),
            },
          }
        : {}),
      ...(tls
        ? { tls: { hasCertificate, ...(serverName === undefined ? {} : { serverName }) } }
        : {}),
    },
  }
}

function projection(name: string, keys: Readonly<Record<string, string>>): SecretProjection {
  return { secret: { name, items: Object.entries(keys).map(([path, key]) => ({ key, path })) } }
}

/** Reads the files. It runs in the client's pod. @throws the file system's error */
export function readLoginFiles({ folder, credentials, tls, headers }: LoginFiles): DatabaseLogin {
  const read = (name: string): string => readFileSync(`${folder}/${name}`, 'utf8')
  // A Secret that was made from a file often ends in a newline, which no header may have.
  const values = headers?.map((name, at) => [name, read(`header-${at}`).trim()] as const)
  return {
    ...(values && { headers: Object.fromEntries(values) }),
    ...(credentials
      ? {
          credentials: {
            username: credentials.username ?? read('username'),
            password: read('password'),
            ...(credentials.hasHelperPassword && { helperPassword: read('helper-password') }),
            ...(credentials.database === undefined ? {} : { database: credentials.database }),
          },
        }
      : {}),
    ...(tls
      ? {
          tls: {
            ca: read('ca.crt'),
            ...(tls.hasCertificate ? { cert: read('tls.crt'), key: read('tls.key') } : {}),
            ...(tls.serverName === undefined ? {} : { serverName: tls.serverName }),
          },
        }
      : {}),
  }
}
