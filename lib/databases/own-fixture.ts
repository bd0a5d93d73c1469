import { DeclarationError } from '../base/model/errors.ts'
import { databaseOf } from '../discovery/recognition/known-databases.ts'

/** The fixtures that work only with one database, and the name of its definition. */
const DATABASE_OF_FIXTURE = new Map([
  ['cassandra', 'cassandra'],
  ['migration', 'cassandra'],
  ['mysql', 'mysql'],
  ['postgresql', 'postgresql'],
])

/**
 * The fixture of another database would act on the pods of the setup's.
 *
 * @param who asks for it, as the beginning of a sentence
 * @throws DeclarationError
 */
export function refuseOtherFixture(fixture: string, setup: string, who: string): void {
  const wanted = DATABASE_OF_FIXTURE.get(fixture)
  const facts = databaseOf(setup)
  if (wanted === undefined || facts === undefined || facts.name === wanted) return
  throw new DeclarationError(
    `${who} asks for the fixture ${fixture}, but the database of the setup ${setup} is ${facts.title}.`,
    {
      hint: `A scenario gets only the database of its folder. Use the fixture database, or move the file to a setup of ${wanted}.`,
    },
  )
}
