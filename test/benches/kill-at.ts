/** The change at which a process is killed: a part of its name, as in `kill-preload.ts`. */
export const KILL_AT = 'ZONEFALL_TEST_KILL_AT'
/** The file to which the process appends the change at which it was killed. */
export const KILL_LOG = 'ZONEFALL_TEST_KILL_LOG'
