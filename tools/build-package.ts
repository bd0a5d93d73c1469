/**
 * Writes `dist/`, which is the code of the package. It has the checkout's layout, with JavaScript and
 * declarations in place of TypeScript: Node strips no types below node_modules.
 */
import { execFileSync } from 'node:child_process'
import { copyFileSync, globSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import manifest from '../package.json' with { type: 'json' }

const ROOT = join(import.meta.dirname, '..')
const DIST = join(ROOT, 'dist')

const ASSETS = '{lib,lab}/**'
const LEFT_OUT =
  /\.[jt]s$|\/(testing|testdata|__snapshots__|node_modules)\/|_test\.go$|\/README\.md$/

async function build(): Promise<void> {
  rmSync(DIST, { recursive: true, force: true })
  execFileSync('tsc', ['-p', 'tools/tsconfig.package.json'], { cwd: ROOT, stdio: ['ignore', 2, 2] })
  for (const file of globSync(ASSETS, { cwd: ROOT })) {
    if (LEFT_OUT.test(file) || !statSync(join(ROOT, file)).isFile()) continue
    mkdirSync(dirname(join(DIST, file)), { recursive: true })
    copyFileSync(join(ROOT, file), join(DIST, file))
  }
  const { packedKeys } = await import('../lab/artifacts/ensure-artifacts.ts')
  const { PACKED_KEYS } = await import('../lab/artifacts/cache-key.ts')
  writeFileSync(join(DIST, PACKED_KEYS), packedKeys())
  const { type, version, labArchive } = manifest
  writeFileSync(join(DIST, 'package.json'), JSON.stringify({ type, version, labArchive }))
  const { bundleSurvey } = await import('./bundle-survey.ts')
  await bundleSurvey(DIST)
}

// For an install from git, npm runs only `prepare`. It also runs it after `npm ci` and before the
// first `npx zonefall` in a checkout, which needs no build.
const { npm_command: command = '', INIT_CWD: calledIn = '' } = process.env
const isCheckout =
  ['ci', 'install', 'exec'].includes(command) && (calledIn + sep).startsWith(ROOT + sep)
if (!isCheckout) await build()
