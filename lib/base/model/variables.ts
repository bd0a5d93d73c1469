/** A key of a Secret. */
export interface SecretKey {
  readonly secret: string
  readonly key: string
}

/** The place of a variable's text: the manifests, a Secret, or a place that can't be read. */
export type VariableSource = { readonly text: string } | SecretKey | 'unknown'

/** The variables of a database's container. */
export interface Variables {
  readonly all: Readonly<Record<string, VariableSource>>
  /** Whether there are more of them, in a Secret or a ConfigMap that isn't in the manifests. */
  readonly hasOthers: boolean
  /** The Secrets in the pod's volumes. `keys` is absent for one that can't be read. */
  readonly mountedSecrets?: readonly {
    readonly secret: string
    readonly keys?: readonly string[]
  }[]
}

/** A login that manifests show. */
export interface ShownLogin {
  readonly username: VariableSource
  readonly password: VariableSource
  /** The database to use; absent: the one that the server picks for the account. */
  readonly database?: string
}
