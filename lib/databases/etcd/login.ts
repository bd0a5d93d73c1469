import type { ShownLogin, Variables } from '../../base/model/variables.ts'
import { withoutComments } from '../../discovery/server-config/in-text.ts'

/** The variable of Bitnami's image. Other logins are named in the setting `credentials`. */
export function login(
  { all: { ETCD_ROOT_PASSWORD: password } }: Variables,
  _configuration: readonly string[],
  jobs: readonly string[] = [],
): ShownLogin | undefined {
  const username = { text: 'root' }
  if (password) return { username, password }
  const isAsked = jobs
    .map((job) => withoutComments(job))
    .some((job) => /\betcdctl\b/.test(job) && /(?<!vault\s+)\bauth\s+enable\b/.test(job))
  return isAsked ? { username, password: 'unknown' } : undefined
}
