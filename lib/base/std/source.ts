import { readFileSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { INSTALL_ROOT } from './installation.ts'

/** A line of a file in an error's stack. */
export interface Frame {
  readonly path: string
  readonly line: number
  readonly column?: number
  readonly owner: 'user' | 'zonefall' | 'library'
}

const FRAME = /^\s+at (?:async )?(?:[^/]*\()?((?:file:\/\/)?\/.*):(\d+):\d+\)?$/gm
const CONTEXT_LINES = 2

/** The innermost comes first. Node's own frames are left out. */
export function framesOf(error: unknown): Frame[] {
  const stack = error instanceof Error ? (error.stack ?? '') : ''
  return [...stack.matchAll(FRAME)].map(([, place = '', line]) => {
    const path = place.startsWith('file:')
      ? fileURLToPath(place)
      : place.replace(/\?version=.*/, '')
    return { path, line: Number(line), owner: ownerOf(path) }
  })
}

function ownerOf(path: string): Frame['owner'] {
  const isIn = (folder: string): boolean => path.startsWith(join(INSTALL_ROOT, folder, sep))
  if (isIn('lib') || isIn('fixtures')) return 'zonefall'
  return path.split(sep).includes('node_modules') ? 'library' : 'user'
}

/** The place and the lines around it; undefined if the file is gone. */
export function sourceAt({ path, line, column }: Frame): string | undefined {
  let all: string[]
  try {
    all = readFileSync(path, 'utf8').trimEnd().split(/\r?\n/)
  } catch {
    return undefined
  }
  const [first, last] = [Math.max(1, line - CONTEXT_LINES), line + CONTEXT_LINES]
  const lines = all.slice(first - 1, last).map((text, at) => {
    const number = String(first + at).padStart(String(last).length)
    return `${first + at === line ? '>' : ' '} ${number} | ${text}`
  })
  return [`${relative('', path)}:${[line, column ?? []].flat().join(':')}`, ...lines].join('\n')
}
