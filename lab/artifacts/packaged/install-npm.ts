import { cp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

import { REPOSITORY } from '../cache-key.ts'
import type { BuildContext } from '../recipe.ts'
import { placeNode } from '../recipes/node-executable.ts'
import type { PackagedImage } from './packaged-image.ts'

const HOME = '/opt/npm'

/** Installs programs from npm, with a Node that only they can find. */
export async function installNpm(
  context: BuildContext,
  root: string,
  { folder, programs }: NonNullable<PackagedImage['npm']>,
): Promise<void> {
  const cwd = join(root, HOME)
  await cp(join(REPOSITORY, 'lab/artifacts/images', folder), cwd, { recursive: true })
  const flags = ['--ignore-scripts', '--omit=optional', '--no-audit', '--prefer-offline']
  await context.run(['npm', 'ci', ...flags], { cwd })
  const unused = ['(', '-name', '*.map', '-o', '-name', '*.d.ts', ')']
  await context.run(['find', cwd, '-type', 'f', ...unused, '-delete'])
  await placeNode(context, join(cwd, 'node'))
  for (const name of programs) {
    const script = `#!/bin/sh\nexec ${HOME}/node ${HOME}/node_modules/.bin/${name} "$@"\n`
    await writeFile(join(root, 'usr/bin', name), script, { mode: 0o755 })
  }
}
