/** A port of a server, as its settings describe it. */
export interface Listener {
  readonly port: number
  /** The name of the definition's helper, if the port is not for clients. */
  readonly helper?: string
  /** Absent if the settings don't show it. */
  readonly hasTls?: boolean
  readonly needsCertificate: boolean
  /** The Secret in which an operator keeps the `ca.crt` for clients. */
  readonly caSecret?: string
}
