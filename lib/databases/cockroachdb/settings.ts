import type { Dialect } from '../../discovery/server-config/settings.ts'

export const COCKROACH: Dialect = { programs: /^cockroach(db|\.sh)?$/ }
