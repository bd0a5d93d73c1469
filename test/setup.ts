// Tests and their programs use the core without the command line, which would do this for them.
import { BUILT_IN_DATABASES } from '../lib/databases/built-in.ts'
import { setBuiltInDatabases } from '../lib/discovery/recognition/known-databases.ts'

setBuiltInDatabases(BUILT_IN_DATABASES)

// No test asks a public registry, and none depends on what a tag means today.
process.env['ZONEFALL_LAB_IMAGES'] = 'own'
