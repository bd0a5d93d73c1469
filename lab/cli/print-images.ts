// Prints what `lab images --json` does. Each `plan -f` asks, and the whole command line is slow to load.
import { listImages } from '../registry/image-table.ts'
import { labPaths } from '../std/paths.ts'

const { realImages } = labPaths(process.env['ZONEFALL_LAB'] ?? 'default')
console.log(JSON.stringify(listImages(realImages)))
