import { existsSync } from 'node:fs'
import { mkdir, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { z } from 'zod'
import { $ } from 'zx'
import { labKeys } from '../lab/artifacts/ensure-artifacts.ts'
import type { ReleaseArchive } from '../lab/artifacts/release-archive.ts'
import { sha256 } from '../lab/artifacts/seal.ts'
import { versionOf } from '../lab/artifacts/share.ts'
import {
  type Architecture,
  ARCHITECTURES,
  HOST_ARCHITECTURE,
} from '../lib/base/model/architectures.ts'
import { INSTALL_ROOT } from '../lib/base/std/installation.ts'
import { shellWord } from '../lib/base/std/shell-word.ts'
import manifest from '../package.json' with { type: 'json' }
import { runTool, UsageError } from './check/run-tool.ts'

interface Flags {
  readonly url?: string
  readonly tag?: string
  readonly out: string
}

const { name, version } = manifest

const archiveName = (of: Architecture): string => `${name}-lab-${version}-${of.name}.tar.zst`

async function release({ url, tag, out }: Flags, signal: AbortSignal): Promise<number> {
  if (tag !== undefined && tag !== `v${version}`) {
    throw new UsageError(`package.json has version ${version}, so the tag must be v${version}.`)
  }
  const archive = resolve(out, archiveName(HOST_ARCHITECTURE))
  const tarball = resolve(out, `${name}-${version}.tgz`)
  await mkdir(out, { recursive: true })
  for (const command of [
    [process.execPath, 'lab/cli/main.ts', 'cache', 'build'],
    [process.execPath, 'lab/cli/main.ts', 'cache', 'export', archive],
    ['npm', 'pack', '--loglevel=warn', '--pack-destination', resolve(out)],
  ]) {
    const { ok } = await $({ cwd: INSTALL_ROOT, stdio: 'inherit', signal })`${command}`.nothrow()
    if (!ok) return 1
  }
  if (url !== undefined) {
    const pins = await pinsIn(out, url)
    await pointToArchive(tarball, pins)
    const urls = pins.map((pin) => pin.url).join(' and ')
    console.log(`The package expects ${urls}. To let clones download the lab too, commit this:`)
    console.log(`  npm pkg set --json ${shellWord(`labArchive=${JSON.stringify(pins)}`)}`)
  }
  console.log(`Wrote ${tarball} and ${archive}.`)
  return 0
}

/** The archives of this version in a folder. That of another architecture comes from such a machine. */
function pinsIn(folder: string, url: string): Promise<ReleaseArchive[]> {
  const built = ARCHITECTURES.filter((one) => existsSync(join(folder, archiveName(one))))
  return Promise.all(
    built.map(async (one) => ({
      url: `${url}/${archiveName(one)}`,
      sha256: await sha256(join(folder, archiveName(one))),
      key: versionOf(labKeys(one)),
    })),
  )
}

/** Sets `labArchive` in the packed files, so that the checkout stays as it is. */
async function pointToArchive(tarball: string, labArchive: ReleaseArchive[]): Promise<void> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-release-'))
  await $`tar --extract --file ${tarball} --directory ${folder.path}`
  for (const file of ['package/package.json', 'package/dist/package.json']) {
    const path = join(folder.path, file)
    const packed = z.looseObject({}).parse(JSON.parse(await readFile(path, 'utf8')))
    await writeFile(path, `${JSON.stringify({ ...packed, labArchive }, undefined, 2)}\n`)
  }
  await $`tar --create --gzip --file ${tarball} --directory ${folder.path} package`
}

function parseUrl(text: string): string {
  if (/^https?:\/\/[^?#]+$/.test(text) && URL.canParse(text)) return text.replace(/\/+$/, '')
  throw new InvalidArgumentError('It must be the URL of a folder, with http or https.')
}

const flags = new Command('npm run release --')
  .description("Writes the package, and the lab's archive with the images of all databases.")
  .option(
    '--url <folder>',
    'where the archive will be served; the package gets it from there',
    parseUrl,
  )
  .option('--tag <name>', "refuse to build unless this is v and the package's version")
  .option(
    '--out <folder>',
    "where to write both files, and where another architecture's archive may be",
    '.',
  )
  .allowExcessArguments(false)
  .parse()
  .opts<Flags>()
await runTool((signal) => release(flags, signal))
