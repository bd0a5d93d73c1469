import { z } from 'zod'
import { waitsForNoStandby } from '../../../base/model/synchronous-commit.ts'
import type { PodConnection } from '../../sql/pod-connection.ts'

/** What a commit waits for before it is acknowledged. */
export interface CommitWait {
  /** The number of standbys that must have it. */
  readonly count: number
  /** The standbys whose answers can count; `*` is any. With FIRST, a later one replaces a lost one. */
  readonly names: readonly string[]
  /** The value of `synchronous_commit`, if that keeps commits from waiting. */
  readonly disabledBy?: string
}

/** Asks a primary about the commits of the clients' account. @throws SqlError */
export async function commitWait(primary: PodConnection): Promise<CommitWait> {
  const [row] = await primary.query(
    "SELECT current_setting('synchronous_standby_names') AS standbys, " +
      "current_setting('synchronous_commit') AS level",
  )
  const { standbys, level } = z.object({ standbys: z.string(), level: z.string() }).parse(row)
  return commitWaitOf(standbys, level)
}

/** Reads `synchronous_standby_names` and `synchronous_commit`; PostgreSQL 17, 19.6.2. */
export function commitWaitOf(standbys: string, level: string): CommitWait {
  if (level === 'off' || level === 'local') return { count: 0, names: [], disabledBy: level }
  const [, number = '1', list = standbys] =
    /^(?:any|first)?\s*(\d+)\s*\((.*)\)$/is.exec(standbys.trim()) ?? []
  const names = list.toLowerCase().match(/[^\s",]+/g) ?? []
  const count = names.length === 0 ? 0 : Number(number)
  return { count, names }
}

/** A role or a database whose own `synchronous_commit` keeps commits from waiting. */
export interface CommitOverride {
  /** As it follows ALTER: `ROLE app IN DATABASE shop`. */
  readonly of: string
  readonly level: string
}

/** A role's settings apply only when it logs in. */
const OVERRIDES =
  'SELECT quote_ident(r.rolname) AS role, quote_ident(d.datname) AS database, ' +
  "split_part(c.setting, '=', 2) AS level FROM pg_db_role_setting s " +
  'CROSS JOIN LATERAL unnest(s.setconfig) AS c(setting) ' +
  'LEFT JOIN pg_roles r ON r.oid = s.setrole LEFT JOIN pg_database d ON d.oid = s.setdatabase ' +
  "WHERE split_part(c.setting, '=', 1) = 'synchronous_commit' AND r.rolcanlogin IS NOT FALSE " +
  'ORDER BY 1, 2'
const overrideSchema = z.object({
  role: z.string().nullable(),
  database: z.string().nullable(),
  level: z.string(),
})

/** Asks a primary about all roles and databases, not only those of the clients. @throws SqlError */
export async function commitOverrides(
  primary: Pick<PodConnection, 'query'>,
): Promise<CommitOverride[]> {
  return (await primary.query(OVERRIDES)).flatMap((row) => {
    const { role, database, level } = overrideSchema.parse(row)
    // The catalog keeps the value as it was typed.
    if (!waitsForNoStandby(level)) return []
    const parts = [role && `ROLE ${role}`, database && `DATABASE ${database}`].filter(Boolean)
    return [{ of: parts.join(' IN ') || 'ROLE ALL', level }]
  })
}

/** The number of the account's commits that have waited seconds for a standby. @throws SqlError */
export async function waitingCommits(primary: PodConnection): Promise<number> {
  const [row] = await primary.query(
    "SELECT count(*) AS waiting FROM pg_stat_activity WHERE wait_event = 'SyncRep' " +
      "AND query_start < now() - interval '2 seconds'",
  )
  return Number(row?.['waiting'])
}
