/** Whether this value of PostgreSQL's `synchronous_commit`, as a person typed it, waits for no standby. */
export function waitsForNoStandby(level: string): boolean {
  return /^(off|local|false|no|0)$/i.test(level)
}
