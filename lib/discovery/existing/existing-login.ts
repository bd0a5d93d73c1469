import { readLogin } from '../../traffic/driver/login/read-login.ts'
import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import type { DatabaseLogin } from '../../base/model/driver.ts'
import { EXISTING_SETUP, type ExistingDatabase } from '../../base/model/existing-database.ts'
import { locate, startSearch } from './find-existing.ts'
import { findLogin } from './find-login.ts'
import type { Search } from './search.ts'

/** Looks again at a database that was found before. From now on its passwords are hidden. */
export async function searchAgain(
  cluster: Cluster,
  { name, pods, database }: ExistingDatabase,
  setup: string,
): Promise<Search> {
  // Two databases may have one name, but only a name can join two.
  const text = name.includes('+') ? name : `${pods.namespace}/${pods.selector}`
  return startSearch(cluster, await locate(cluster, text), { setup, database })
}

/** The login of a running database, also before a run has made a Secret for it. */
export async function existingLogin(
  cluster: Cluster,
  found: ExistingDatabase,
): Promise<DatabaseLogin> {
  const { pods, access, makesSecret } = found
  if (!makesSecret) return readLogin(cluster, pods.namespace, access)
  const { credentials: { database } = {}, tls } = access
  const { plain } = await findLogin(await searchAgain(cluster, found, EXISTING_SETUP))
  return {
    ...(await readLogin(cluster, pods.namespace, tls ? { tls } : {})),
    ...(plain && { credentials: { ...plain, ...(database !== undefined && { database }) } }),
  }
}
