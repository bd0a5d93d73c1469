import type { Command } from 'commander'
import { LabRefusal } from '../std/lab-error.ts'
import { createProgress } from './progress.ts'

/** Adds `lab cache` and its commands. */
export function addCacheCommands(program: Command): void {
  const cache = program
    .command('cache')
    .description('share what the lab has built with other machines, or remove it')
    .addHelpText(
      'after',
      `
Examples:
  npx zonefall lab cache export zonefall-lab.tar.zst
  npx zonefall lab cache import https://files.example.com/zonefall-lab.tar.zst`,
    )

  cache
    .command('build')
    .description('build the lab and the images of all databases, without booting it')
    .action(async () => {
      const { checkSystem } = await import('./machine-check.ts')
      const { prepareHost } = await import('./prepare-host.ts')
      await checkSystem()
      const { share } = await shareAsRoot()
      const wanted = { only: [...share[1].keys()], skipRelease: true }
      await prepareHost(wanted, createProgress(process.stderr))
      console.log('Everything is built.')
    })

  cache
    .command('clean')
    .description("remove all that the lab has built, downloaded or loaded, and Go's caches for it")
    .action(async () => {
      const { cleanCache } = await import('../artifacts/clean-cache.ts')
      const { share } = await shareAsRoot()
      await cleanCache(share[0])
      console.log(`${share[0].root} is empty.`)
    })

  cache
    .command('export')
    .description('write what is built for this version of zonefall into an archive')
    .argument('<file>', 'the archive; one that is there is replaced')
    .action(async (file: string) => {
      const { exportArtifacts, share } = await shareAsRoot()
      const names = await exportArtifacts(...share, file)
      console.log(`${file} has ${names.join(', ')}.`)
    })

  cache
    .command('import')
    .description('take what is missing in the cache from such an archive')
    .argument('<source>', 'its path or URL')
    .action(async (source: string) => {
      const { importArtifacts, share } = await shareAsRoot()
      const onWait = (): void =>
        console.error('Waiting for another process that is building the same artifacts.')
      const names = await importArtifacts(...share, source, { onWait })
      console.log(names.length === 0 ? 'All of it was there already.' : `New: ${names.join(', ')}.`)
    })

  cache
    .command('key')
    .description('print a key that changes when the lab would have to build something anew')
    .action(async () => {
      const { versionOf, share } = await loadShare()
      console.log(versionOf(share[1]))
    })
}

async function loadShare() {
  const { Cache } = await import('../artifacts/cache.ts')
  const { labKeys } = await import('../artifacts/ensure-artifacts.ts')
  const share = [new Cache(), labKeys()] as const
  return { ...(await import('../artifacts/share.ts')), share }
}

async function shareAsRoot() {
  if (process.getuid?.() === 0) return loadShare()
  throw new LabRefusal("the files in the lab's cache belong to root", {
    hint: 'Run the same command after `sudo env "PATH=$PATH"`.',
  })
}
