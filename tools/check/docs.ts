import { execFileSync } from 'node:child_process'
import { existsSync, globSync, readFileSync, realpathSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, extname, join, normalize, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { commandsIn, HAS_COMMANDS, parserFault } from './manual-commands.ts'

/** Longer files do more than one thing. */
const MAX_LINES = 400
const TEXTS = new Set(
  '.ts .js .cjs .mjs .md .yaml .yml .json .sh .go .xml .conf .toml .proto .service'.split(' '),
)
const UNBOUNDED = new Set(['package-lock.json', 'go.sum'])
const SKIPPED = [
  '**/node_modules/**',
  '.git/**',
  'reports/!(README.md)/**',
  'reports/!(README.md)',
  'coverage/**',
  'dist/**',
  'examples/reports/**',
  'examples/shop/reports/**',
]
/** A file of the project named in a document, in backticks. */
const NAMED_FILE =
  /`((?:lib|lab|docs|fixtures|scenarios|manifests|test|tools)\/[\w./-]+\.(?:ts|md|yaml|go|sh|json))`/g
/** A file of the manual in a message, a comment or a test, and the heading that may follow in quotes. */
const NAMED_PAGE =
  /(?:(?<![\w/.-])|(?<=\.\.\/))(docs\/[\w/-]+\.(?:md|ya?ml))(?:(?:'\)\})?, ["“]([^"”]+)["”])?/g
/** The tests of the checks make up their pages. */
const MAKES_UP_PAGES = /^tools\/check\/.*\.test\.ts$/
const NAMED_SCRIPT = /\bnpm run ([\w:-]+)/g
const LINK = /\[[^\]]*\]\(([^)\s]+)\)/g

/** Facts about the machine that the checks run on. */
export interface DocsContext {
  /** Folders that exist only on this machine: the project's own, and the user's home. */
  readonly folders: readonly string[]

  /** Hosts from which this machine takes packages instead of the public registries. */
  readonly mirrorHosts: readonly string[]
}

/** All errors in a project's texts, one sentence each: `README.md:3 …`. */
export function checkDocs(
  root: string,
  context: DocsContext,
): { readonly files: number; readonly faults: string[] } {
  const files = globSync(['**/*', '.*', '.ci/*', '.github/**'], { cwd: root, exclude: SKIPPED })
    .map((file) => file.split(sep).join('/'))
    .filter((file) => TEXTS.has(extname(file)) || file.startsWith('.ci/'))
    .toSorted()
  const scripts = scriptNames(root)
  const faults = files.flatMap((file) => {
    const text = readFileSync(join(root, file), 'utf8')
    return [
      ...lengthFaults(file, text),
      ...hostFaults(file, text, context),
      ...(extname(file) === '.md' ? documentFaults(root, file, text, scripts) : []),
      ...(extname(file) === '.md' || MAKES_UP_PAGES.test(file) ? [] : pageFaults(root, file, text)),
      ...(HAS_COMMANDS.test(file) ? commandFaults(file, text) : []),
    ]
  })
  return { files: files.length, faults }
}

function commandFaults(file: string, text: string): string[] {
  return commandsIn(text).flatMap(({ line, words }) => {
    const fault = parserFault(words)
    return fault === undefined ? [] : [`${file}:${line} has a command that is refused: ${fault}`]
  })
}

function lengthFaults(file: string, text: string): string[] {
  const lines = text.split('\n').length - (text.endsWith('\n') ? 1 : 0)
  return lines <= MAX_LINES || UNBOUNDED.has(basename(file))
    ? []
    : [`${file} has ${lines} lines, more than ${MAX_LINES}: split it by what it does`]
}

/** Texts that tie the project to one machine: its folders, and the mirrors that its clients use. */
function hostFaults(file: string, text: string, context: DocsContext): string[] {
  return eachLine(text).flatMap(([line, number]) => {
    const path = context.folders.find((folder) => line.includes(folder))
    const host = context.mirrorHosts.find((name) => line.includes(name))
    return [
      ...(path === undefined ? [] : [`${file}:${number} names a folder of one machine: ${path}`]),
      ...(host === undefined ? [] : [`${file}:${number} names a mirror that only some can reach`]),
    ]
  })
}

/** Errors in a document's statements about the project, as far as they can be looked up. */
function documentFaults(
  root: string,
  file: string,
  text: string,
  scripts: ReadonlySet<string>,
): string[] {
  return eachLine(text).flatMap(([line, number]) => {
    const links = [...line.matchAll(LINK)].map(([, target]) => linkFault(root, file, target ?? ''))
    const named = [...line.matchAll(NAMED_FILE)].map(([, path]) =>
      path === undefined || existsSync(join(root, path))
        ? undefined
        : `names ${path}, which does not exist`,
    )
    const runs = [...line.matchAll(NAMED_SCRIPT)].map(([, script]) =>
      script === undefined || scripts.has(script)
        ? undefined
        : `names npm run ${script}, which package.json does not have`,
    )
    return [...links, ...named, ...runs].flatMap((fault) =>
      fault === undefined ? [] : [`${file}:${number} ${fault}`],
    )
  })
}

/** The pages and headings of the manual that a source file names, and that don't exist. */
function pageFaults(root: string, file: string, text: string): string[] {
  return eachLine(text).flatMap(([line, number]) =>
    [...line.matchAll(NAMED_PAGE)].flatMap(([, page = '', heading]) => {
      const target = heading === undefined ? page : `${page}#${anchorOf(heading)}`
      const fault = linkFault(root, 'README.md', target)
      return fault === undefined ? [] : [`${file}:${number} ${fault}`]
    }),
  )
}

/** The links of a document that lead nowhere. */
export function deadLinks(root: string, file: string): string[] {
  return [...readFileSync(join(root, file), 'utf8').matchAll(LINK)]
    .flatMap(([, target = '']) => linkFault(root, file, target) ?? [])
    .map((fault) => `${file} ${fault}`)
}

function linkFault(root: string, file: string, target: string): string | undefined {
  if (/^[a-z]+:/.test(target)) return undefined
  const [path = '', anchor] = target.split('#')
  const linked = path === '' ? file : normalize(join(dirname(file), path))
  const absolute = join(root, linked)
  if (!existsSync(absolute)) return `links to ${target}, which does not exist`
  if (anchor === undefined || extname(linked) !== '.md') return undefined
  const anchors = eachLine(readFileSync(absolute, 'utf8'))
    .filter(([line]) => /^#{1,6} /.test(line))
    .map(([line]) => anchorOf(line))
  return anchors.includes(anchor) ? undefined : `links to ${target}, which has no such heading`
}

/** GitHub's anchor of a heading. */
function anchorOf(heading: string): string {
  return heading
    .replace(/^#+ /, '')
    .trim()
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-')
}

function eachLine(text: string): [string, number][] {
  return text.split('\n').map((line, index) => [line, index + 1])
}

function scriptNames(root: string): ReadonlySet<string> {
  const path = join(root, 'package.json')
  const content: unknown = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {}
  const scripts =
    typeof content === 'object' && content !== null && 'scripts' in content ? content.scripts : {}
  return new Set(Object.keys(typeof scripts === 'object' && scripts !== null ? scripts : {}))
}

const PUBLIC_HOSTS = /(^|\.)(npmjs\.org|golang\.org|maven\.org|debian\.org|apache\.org)$/

/** Hosts that replace the public registries in the clients' settings. */
export function mirrorHosts(settings: readonly string[]): string[] {
  const hosts = settings
    .flatMap((setting) => setting.split(/[,|\s]+/))
    .flatMap((url) => (URL.canParse(url) ? [new URL(url).hostname] : []))
    .filter((host) => host !== '' && host !== 'localhost' && !host.startsWith('127.'))
  return [...new Set(hosts)].filter((host) => !PUBLIC_HOSTS.test(host))
}

function settingsOfThisMachine(): string[] {
  const ask = (command: string, ...args: string[]): string => {
    try {
      return execFileSync(command, args, {
        encoding: 'utf8',
        timeout: 20_000,
        stdio: ['ignore', 'pipe', 'ignore'],
      })
    } catch {
      return '' // The client is not installed, so nothing of it can have been written down.
    }
  }
  return [ask('npm', 'config', 'get', 'registry'), ask('go', 'env', 'GOPROXY')]
}

/** `node tools/check/docs.ts`: prints the errors; exit code 1 if there are any. */
function main(): void {
  const root = join(dirname(fileURLToPath(import.meta.url)), '../..')
  const { files, faults } = checkDocs(root, {
    // Root's home is the same on every machine, and images have one too.
    folders: [root, homedir()].filter((folder) => !['/', '/root'].includes(folder)),
    mirrorHosts: mirrorHosts(settingsOfThisMachine()),
  })
  if (files === 0) faults.push('no text was found, so nothing was checked')
  for (const fault of faults) console.error(fault)
  console.log(`${files} files, ${faults.length} faults`)
  process.exitCode = faults.length === 0 ? 0 : 1
}

if (process.argv[1] !== undefined && realpathSync(process.argv[1]) === import.meta.filename) main()
