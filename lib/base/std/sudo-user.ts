/** The user who has called sudo. */
export interface SudoUser {
  readonly uid: number
  /** -1 if sudo doesn't tell. */
  readonly gid: number
}

/** The user for whom this process acts as root, if there is one. */
export function sudoUser(): SudoUser | undefined {
  const { SUDO_UID, SUDO_GID } = process.env
  const uid = Number(SUDO_UID)
  return process.getuid?.() === 0 && uid > 0 ? { uid, gid: Number(SUDO_GID ?? -1) } : undefined
}
