import { enableCompileCache } from 'node:module'
import { exit } from '../base/std/exit.ts'
import { compileCacheFolder } from '../base/std/installation.ts'

// Node has to read a few hundred sources, which takes longer than most commands. It keeps the
// compiled code here, also for the processes that this one starts.
process.env['NODE_COMPILE_CACHE'] ??= compileCacheFolder()
enableCompileCache(process.env['NODE_COMPILE_CACHE'])

if (['--help', '-h', 'help', '--version', '-V'].includes(process.argv.slice(2).join(' '))) {
  const { overview } = await import('./overview.ts')
  overview().parse()
} else {
  const { start } = await import('./start.ts')
  await start()
}
// A pipe takes only 64 KiB at a time, and `exit` would drop the rest.
for (const stream of [process.stdout, process.stderr]) {
  await new Promise((resolve) => stream.write('', resolve))
}
// Open connections, and pipes to a lab that stays up, must not keep the process alive.
exit()
