import '../../test/setup.ts'
import { runTool } from '../check/run-tool.ts'
import { realImageParts } from './real-image-parts.ts'
import { parseFlags, runCheck } from './run-check.ts'

const flags = parseFlags('real-images', 'Runs the samples with images from their registries.')
const check = {
  title: 'The check of the real images',
  folder: 'reports/real-images',
  parts: await realImageParts(),
}
await runTool((signal) => runCheck(check, flags, signal))
