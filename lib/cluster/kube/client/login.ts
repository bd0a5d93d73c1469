import type { KubeConfig } from '@kubernetes/client-node'
import type { CredentialPlugin, Credentials } from './credential-plugin.ts'

/** The present login in client-node's form. Nothing in it can expire unnoticed. */
export interface Login {
  readonly config: KubeConfig
  /** The same for calls that share one connection, by HTTP/2. */
  readonly sharing: KubeConfig
  /** A key that changes with the user, the token or the certificate. */
  readonly key: string
  /** A key that changes when the old connections can't be used any more. */
  readonly connectionKey: string
  readonly credentials: Credentials | undefined
  /** The plugin that gave the credentials. */
  readonly plugin: CredentialPlugin | undefined
}

/** Keeps a login current. */
export interface LoginSource extends Pick<KubeConfig, 'getCurrentCluster' | 'getCurrentContext'> {
  login(): Promise<Login>
  /** Answers whether there is another login than the refused one. */
  renew(refused: Login): Promise<boolean>
}
