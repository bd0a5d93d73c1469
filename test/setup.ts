// Tests and their programs use the core without the command line, which would do this for them.
import { BUILT_IN_DATABASES } from '../lib/databases/built-in.ts'
import { setBuiltInDatabases } from '../lib/discovery/recognition/known-databases.ts'

setBuiltInDatabases(BUILT_IN_DATABASES)

// Only `npm run real-images` asks a public registry. No other test depends on what a tag means today.
if (process.env['ZONEFALL_LAB_IMAGES'] !== 'real') process.env['ZONEFALL_LAB_IMAGES'] = 'own'
