/** What the first word says about a statement of a team's load. */

const CONTROL = /^(?:BEGIN|START|COMMIT|END|ROLLBACK|ABORT|SAVEPOINT|RELEASE|SET|USE)$/
const PLAIN = /^(?:SELECT|INSERT|UPDATE|DELETE|REPLACE|MERGE|WITH)$/

/** Whether it steers a transaction or the session, and touches no row. */
export const isControl = (verb: string): boolean => CONTROL.test(verb)

/** Whether it does the same by itself as in a transaction of its own. A procedure may commit. */
export const isPlain = (verb: string): boolean => PLAIN.test(verb)

export const mayCommitChange = (verb: string): boolean => !isControl(verb) && verb !== 'SELECT'
