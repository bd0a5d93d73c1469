import { cpSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

export const RECIPES_PAGE = 'contributing/extend.md'

const ROOT = join(import.meta.dirname, '../..')
const FOLDERS = ['lib', 'lab', 'fixtures', 'test', 'tools', 'scenarios', 'manifests']
const FILES = ['package.json', 'tsconfig.json', 'vitest.config.ts', 'vitest.lab.config.ts']
const RECIPE = /^```(ts|diff) file=(\S+)\n(.*?)^```/gms

/** Makes a temporary copy of the project in which every recipe of the page was followed. */
export function followRecipes(): string {
  const copy = mkdtempSync(join(tmpdir(), 'zonefall-extend-'))
  for (const name of [...FOLDERS, ...FILES]) {
    cpSync(join(ROOT, name), join(copy, name), { recursive: true })
  }
  symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'))
  const page = readFileSync(join(ROOT, RECIPES_PAGE), 'utf8')
  for (const [, kind, file = '', text = ''] of page.matchAll(RECIPE)) {
    const path = join(copy, file)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, kind === 'ts' ? text : patched(readFileSync(path, 'utf8'), text))
  }
  return copy
}

/** Puts the lines with a `+` where the lines before them are. */
function patched(source: string, patch: string): string {
  const lines = patch.trimEnd().split('\n')
  const there = lines.filter((line) => !line.startsWith('+')).map((line) => line.slice(1))
  const anchor = there.join('\n')
  if (source.split(anchor).length !== 2) {
    throw new Error(`A patch of ${RECIPES_PAGE} needs these lines exactly once:\n${anchor}`)
  }
  return source.replace(anchor, () => lines.map((line) => line.slice(1)).join('\n'))
}
