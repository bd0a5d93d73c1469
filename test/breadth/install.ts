import { existsSync } from 'node:fs'
import { cp, mkdir, mkdtemp, readFile, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { $ } from 'zx/core'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { filesSince, headCommit } from '../../tools/check/git.ts'
import { packInto } from '../benches/pack-into.ts'

/** A new copy of the package's `examples/`, in which the package is installed. */
export async function copyExamples(): Promise<string> {
  const modules = join(await installation(), 'node_modules')
  const project = await mkdtemp(join(tmpdir(), 'zonefall-breadth-'))
  await cp(join(modules, 'zonefall/examples'), project, { recursive: true })
  await symlink(modules, join(project, 'node_modules'))
  return project
}

/** All cases of one commit share an installation. A changed working tree always gets a new one. */
async function installation(): Promise<string> {
  const commit = headCommit(INSTALL_ROOT)
  if (filesSince(INSTALL_ROOT, commit).length > 0) return install()
  const note = join(INSTALL_ROOT, 'reports/breadth', commit, 'installation')
  const earlier = existsSync(note) ? await readFile(note, 'utf8') : undefined
  if (earlier && existsSync(join(earlier, 'node_modules/zonefall'))) return earlier
  const folder = await install()
  await mkdir(dirname(note), { recursive: true })
  await writeFile(note, folder)
  return folder
}

async function install(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'zonefall-installed-'))
  await packInto(folder)
  await cp(join(INSTALL_ROOT, 'examples/package.json'), join(folder, 'package.json'))
  await $({ cwd: folder, quiet: true })`npm install -D ./zonefall-*.tgz --prefer-offline --no-audit`
  return folder
}
