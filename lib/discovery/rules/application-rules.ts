/** The causes of a trial that only the user's application has failed. */
import type { Rule } from '../topology/rule.ts'

export const APPLICATION_LOSES_WRITES: Rule = {
  id: 'application-loses-writes',
  severity: 'high',
  isRunOnly: true,
  summary:
    'Writes through the application were lost or doubled, but those straight to the database were not.',
}

export const APPLICATION_IN_ONE_ZONE: Rule = {
  id: 'application-in-one-zone',
  severity: 'high',
  isRunOnly: true,
  summary: 'All pods of the application were in the lost zone.',
}

export const APPLICATION_DOES_NOT_RECOVER: Rule = {
  id: 'application-does-not-recover',
  severity: 'high',
  isRunOnly: true,
  summary: 'The database served its own clients in time, but the application did not.',
}
