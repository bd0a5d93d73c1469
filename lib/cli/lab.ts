import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { constants } from 'node:os'
import { Command } from 'commander'
import { ownModule } from '../base/std/installation.ts'
import { messageOf } from '../base/std/message-of.ts'

/** `zonefall lab`: passes everything on to the lab's own command line. */
export function labCommand(): Command {
  return new Command('lab')
    .description(
      'use the lab on its own: up, load IMAGE, images, check, down, status, capacity ZONE on|off, ssh NODE, kubeconfig, cache',
    )
    .argument('[args...]', "the lab's command and options; `lab --help` lists them")
    .helpOption(false)
    .allowUnknownOption()
    .passThroughOptions()
    .action(async (args: string[]) => {
      const main = ownModule('lab/cli/main.ts')
      const more = await flagsOfSettings(args)
      // The terminal also sends its signals to the lab's command line, which decides.
      const keep = (): void => undefined
      process.on('SIGINT', keep)
      const child = spawn(process.execPath, [main, ...args, ...more], { stdio: 'inherit' })
      const terminate = (): boolean => child.kill('SIGTERM')
      process.on('SIGTERM', terminate)
      const [code, signal]: [number | null, NodeJS.Signals | null] = await awaitExit(child)
      process.off('SIGINT', keep)
      process.off('SIGTERM', terminate)
      process.exitCode = code ?? 128 + (signal === null ? 0 : constants.signals[signal])
    })
}

/** The lab reads no config file. One that doesn't load is no reason to refuse a boot. */
async function flagsOfSettings(args: readonly string[]): Promise<string[]> {
  const command = args.find((word, at) => !word.startsWith('-') && args[at - 1] !== '--name')
  if (command !== 'up' || args.some((word) => /^(--kubernetes|--help$|-h$)/.test(word))) return []
  const { BUILT_IN_DATABASES } = await import('../databases/built-in.ts')
  const { setBuiltInDatabases } = await import('../discovery/recognition/known-databases.ts')
  const { loadSettings } = await import('../runner/config/load-settings.ts')
  setBuiltInDatabases(BUILT_IN_DATABASES)
  try {
    const { kubernetes } = await loadSettings()
    return kubernetes ? ['--kubernetes', kubernetes] : []
  } catch (error) {
    console.error(`The lab starts without your settings. ${messageOf(error)}`)
    return []
  }
}

async function awaitExit(
  child: ReturnType<typeof spawn>,
): Promise<[number | null, NodeJS.Signals | null]> {
  await once(child, 'exit')
  return [child.exitCode, child.signalCode]
}
