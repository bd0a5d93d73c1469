import {
  type Alias,
  CST,
  type Document,
  isAlias,
  isCollection,
  isMap,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  type Node,
  parseAllDocuments,
  visit,
  type YAMLMap,
  type YAMLParseError,
} from 'yaml'
import { PreflightError } from '../../../base/model/errors.ts'
import {
  MAX_ALIASED_MIB,
  MAX_ALIASED_VALUES,
  newReadingBudget,
  type ReadingBudget,
} from './reading-budget.ts'
import { type Part, splitDocuments } from './split-documents.ts'
import { splitList } from './split-list.ts'
import { hasTooManyValues, refuseLarge, tooManyValues } from './limits.ts'
import { isRecord, textAt } from '../../../base/std/fields.ts'
import { keyText, resolveScalar, ScalarError } from './yaml-scalar.ts'
import { addPasswordsInBrokenYaml } from '../../../base/std/known-secrets.ts'

/** A value of a file, and the lines of the maps in it. */
export interface YamlValue {
  readonly value: unknown
  /** The line of a map in the value, from 1. For anything else, the line of the value. */
  readonly lineOf: (part: unknown) => number
}

const MAX_DEPTH = 100
const TOO_DEEP = `it is nested more than ${MAX_DEPTH} levels deep, which is the most that zonefall reads`

/** Decodes UTF-8, or UTF-16 with a byte order mark, with kubectl's results. */
export function decode(bytes: Buffer, file: string, tell: (notice: string) => void): string {
  const mark = bytes.subarray(0, 2).toString('hex')
  const encoding = mark === 'fffe' ? 'utf-16le' : mark === 'feff' ? 'utf-16be' : 'utf-8'
  const text = new TextDecoder(encoding).decode(bytes)
  const lost = text.indexOf('\u{FFFD}')
  if (lost >= 0 && !bytes.includes('\u{FFFD}')) {
    const line = text.slice(0, lost).split('\n').length
    tell(`${file}:${line}: a letter is not in UTF-8. It is read as \u{FFFD}, as by kubectl.`)
  }
  return text
}

/**
 * Reads YAML or JSON with kubectl's results. It returns the values of the documents, without empty
 * ones. A very long List becomes several. A test compares it with `lib/cluster/kube/testing/read-as-kubectl.go`.
 *
 * @param file the file's name in messages
 * @param tell gets notices about things that are accepted but probably not meant
 * @param budget pass the same one for files that are read together
 * @throws PreflightError with the file and the line of the first error
 */
export function readYaml(
  text: string,
  file: string,
  tell: (notice: string) => void = () => undefined,
  budget: ReadingBudget = newReadingBudget(),
): YamlValue[] {
  refuseLarge(file, text.length)
  const control = CONTROL.exec(text)
  if (control) {
    const code = (control[0].codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')
    throw new PreflightError(
      `${file}:${lineAt(text, control.index)}: YAML allows no control character U+${code}.`,
      { hint: 'Save the file as UTF-8.' },
    )
  }
  const readPart = (part: Part): YamlValue => {
    try {
      return new Reader(part, file, tell, budget).read()
    } catch (error) {
      addPasswordsInBrokenYaml(part.text)
      // The parser is recursive, and has no limit of its own.
      if (!(error instanceof RangeError)) throw error
      throw new PreflightError(`${file}:${part.above + 1}: ${TOO_DEEP}.`)
    }
  }
  return splitDocuments(text.replaceAll(/\r\n?/g, '\n'), file)
    .flatMap((part) => {
      if (!hasTooManyValues(part)) return readPart(part)
      const list = splitList(part)
      if (!list || [list.head, ...list.pieces].some(hasTooManyValues))
        throw tooManyValues(part, file)
      const head = readPart(list.head).value
      if (!isRecord(head) || !textAt(head, 'kind')?.endsWith('List'))
        throw tooManyValues(part, file)
      return list.pieces
        .map(readPart)
        .map(({ value, lineOf }) => ({ value: Object.assign({}, head, { items: value }), lineOf }))
    })
    .filter(({ value }) => value !== null)
}

/** Characters that YAML 1.1 calls not printable. */
const CONTROL = /[^\t\n\r\u{20}-\u{7E}\u{85}\u{A0}-\u{D7FF}\u{E000}-\u{FFFD}\u{10000}-\u{10FFFF}]/u

function lineAt(text: string, index: number): number {
  return text.slice(0, index).split('\n').length
}

interface Parsed {
  /** The first document of the part. kubectl doesn't read the documents after `...`. */
  readonly document: Document | undefined
  readonly lines: LineCounter
}

/** Spaces that are more than any indentation. */
const PAD = ' '.repeat(200)
const MOST_MOVED = 100

/**
 * Parses a part. kubectl accepts any indentation of lines within brackets or quotes, but this
 * parser doesn't. Therefore, lines about which it complains are moved to the right.
 */
function parse(text: string, budget: ReadingBudget): Parsed {
  const first = parseOnce(text)
  let [moved, parsed] = [text, first]
  for (let count = 0; count < MOST_MOVED; count += 1) {
    const error = errorOf(parsed.document)
    if (!error) return parsed
    if (!/^(Flow \w+ in block|Missing closing)/.test(error.message)) break
    const at = error.pos[error.code === 'BAD_INDENT' ? 0 : 1]
    if (moved[at - 1] !== '\n' || moved.startsWith(PAD, at)) break
    if (budget.reparsedCharacters < 0) break
    budget.reparsedCharacters -= moved.length
    moved = moved.slice(0, at) + PAD + moved.slice(at)
    parsed = parseOnce(moved)
  }
  return first
}

/** kubectl reads `*app:` as a key, but this parser takes the colon for a part of the alias. So it gets a space. */
function withAliasKeys(text: string): string {
  if (!/\*[\w-]+:(\s|$)/.test(text)) return text
  let isBeforeScalar = false
  return Array.from(new Lexer().lex(text), (token) => {
    const wasScalar = isBeforeScalar
    isBeforeScalar = token === CST.SCALAR
    if (isBeforeScalar || token === CST.DOCUMENT || token === CST.FLOW_END) return ''
    return wasScalar ? token : token.replace(/^(\*[\w-]+):$/, '$1 :')
  }).join('')
}

function parseOnce(text: string): Parsed {
  const lines = new LineCounter()
  const documents = parseAllDocuments(text, {
    lineCounter: lines,
    schema: 'failsafe',
    strict: false,
    uniqueKeys: false,
    prettyErrors: false,
  })
  return { document: Array.isArray(documents) ? documents[0] : undefined, lines }
}

/**
 * The first error of a document. Errors about tags are ignored, because the reader handles tags
 * itself.
 */
const errorOf = (document: Document | undefined): YAMLParseError | undefined =>
  document?.errors.find(({ code }) => code !== 'TAG_RESOLVE_FAILED')

/** Makes the value of one document, with the results of `decode.go` in go.yaml.in/yaml 2.4. */
class Reader {
  readonly #lines: LineCounter
  readonly #document: Document | undefined
  readonly #targets = new Map<Alias, Node>()
  readonly #within = new Set<Node>()
  readonly #lineOf = new WeakMap<object, number>()
  readonly #above: number
  readonly #file: string
  readonly #tell: (notice: string) => void
  readonly #budget: ReadingBudget
  #depth = 0
  #made = 0
  #madeOfAliases = 0

  constructor(
    { text, above }: Part,
    file: string,
    tell: (notice: string) => void,
    budget: ReadingBudget,
  ) {
    this.#budget = budget
    this.#above = above
    this.#file = file
    this.#tell = tell
    const { document, lines } = parse(withAliasKeys(text), budget)
    this.#document = document
    this.#lines = lines
  }

  read(): YamlValue {
    const error = errorOf(this.#document)
    if (error)
      throw this.#problem(
        error.pos[0],
        error.code === 'RESOURCE_EXHAUSTION' ? TOO_DEEP : error.message,
      )
    this.#findTargets()
    const root = this.#document?.contents ?? null
    const value = this.#valueOf(root)
    const line = root === null ? this.#above + 1 : this.#lineAt(root)
    return {
      value,
      lineOf: (part) =>
        (typeof part === 'object' && part !== null ? this.#lineOf.get(part) : undefined) ?? line,
    }
  }

  /**
   * Finds the target of each alias. It must be done first, because a later anchor may have the same
   * name.
   */
  #findTargets(): void {
    const anchors = new Map<string, Node>()
    if (!this.#document) return
    visit(this.#document, {
      Node: (_key, node) => {
        if (isAlias(node)) {
          const target = anchors.get(node.source)
          if (!target) throw this.#problem(node, `there is no anchor &${node.source}`)
          this.#targets.set(node, target)
        } else if (node.anchor !== undefined) anchors.set(node.anchor, node)
      },
    })
  }

  #valueOf(node: unknown): unknown {
    this.#count(node)
    if (isAlias(node)) return this.#throughAlias(node, (target) => this.#valueOf(target))
    if (isScalar(node)) return this.#scalarOf(node, node.source ?? '', node.tag, node.type)
    if (!isSeq(node) && !isMap(node)) return null
    if (this.#depth === MAX_DEPTH) throw this.#problem(node, TOO_DEEP)
    this.#depth += 1
    const value = isSeq(node) ? node.items.map((item) => this.#valueOf(item)) : this.#mapOf(node)
    this.#depth -= 1
    return value
  }

  #count(node: unknown): void {
    this.#made += 1
    if (this.#within.size === 0) return
    this.#madeOfAliases += 1
    this.#budget.aliasedValues -= 1
    if (isScalar(node)) this.#budget.aliasedCharacters -= node.source?.length ?? 0
  }

  #mapOf(node: YAMLMap): object {
    const entries = new Map<string, unknown>()
    this.#fill(entries, node)
    // An assignment would be wrong, because a key may be __proto__.
    const value = Object.fromEntries(entries)
    this.#lineOf.set(value, this.#lineAt(node))
    return value
  }

  #scalarOf(node: Node, text: string, tag?: string, type?: string): unknown {
    if (tag === undefined && type !== 'PLAIN') return text
    try {
      const value = resolveScalar(text, tag)
      if (typeof value === 'number' && /^\d{16,}$/.test(text) && BigInt(value) !== BigInt(text)) {
        this.#notice(node, 'a number has too many digits, and is rounded. Put it in quotes')
      }
      if (typeof value !== 'number' || Number.isFinite(value)) return value
    } catch (error) {
      if (error instanceof ScalarError) throw this.#problem(node, error.message)
      throw error
    }
    throw this.#problem(node, `${text} is a number that JSON doesn't have`)
  }

  /** Adds the entries of a map. Later keys replace earlier ones, also those of a merged map. */
  #fill(entries: Map<string, unknown>, map: YAMLMap): void {
    const own = new Set<string>()
    for (const { key, value } of map.items) {
      if (isScalar(key) && key.source === '<<' && (key.type === 'PLAIN' || isMergeTag(key.tag))) {
        this.#merge(entries, value, key)
        continue
      }
      const name = this.#keyOf(key, map)
      if (own.has(name)) {
        const place = isNode(key) ? key : map
        this.#notice(place, `the key "${name}" is there twice. The last one counts, as for kubectl`)
      }
      own.add(name)
      entries.set(name, this.#valueOf(value))
    }
  }

  #keyOf(key: unknown, map: YAMLMap): string {
    try {
      return keyText(this.#valueOf(key))
    } catch (error) {
      if (error instanceof ScalarError) throw this.#problem(isNode(key) ? key : map, error.message)
      throw error
    }
  }

  #merge(entries: Map<string, unknown>, from: unknown, key: Node): void {
    this.#count(from)
    if (isAlias(from)) this.#throughAlias(from, (target) => this.#merge(entries, target, key))
    else if (isMap(from)) this.#fill(entries, from)
    else if (isSeq(from) && from.items.every((item) => !isSeq(item))) {
      for (const item of from.items.toReversed()) this.#merge(entries, item, key)
    } else throw this.#problem(key, '"<<" takes a map or a list of maps')
  }

  /**
   * @throws PreflightError for an anchor within itself, and for aliases whose content is too large
   */
  #throughAlias<T>(alias: Alias, act: (target: Node) => T): T {
    const target = this.#targets.get(alias)
    if (!target || this.#within.has(target)) {
      throw this.#problem(alias, `the anchor &${alias.source} contains itself`)
    }
    this.#within.add(target)
    const result = act(target)
    this.#within.delete(target)
    const excess = this.#excess()
    if (excess === undefined) return result
    throw this.#problem(
      alias,
      `aliases stand for too much: ${excess}`,
      'Use fewer or smaller aliases.',
    )
  }

  #excess(): string | undefined {
    const most = 'which is the most that zonefall reads'
    if (this.#made > 1000 && this.#madeOfAliases > 0.99 * this.#made) {
      return 'more than 99% of the document, which kubectl refuses too'
    }
    if (this.#budget.aliasedValues < 0) {
      return `more than ${MAX_ALIASED_VALUES.toLocaleString('en-US')} values, ${most}`
    }
    return this.#budget.aliasedCharacters < 0
      ? `more than ${MAX_ALIASED_MIB} MiB of text, ${most}`
      : undefined
  }

  #lineAt(place: Node | number): number {
    const offset = typeof place === 'number' ? place : (place.range?.[0] ?? 0)
    return this.#above + this.#lines.linePos(offset).line
  }

  #notice(place: Node, message: string): void {
    // The anchor has had its notices.
    if (this.#within.size > 0) return
    this.#tell(`${this.#file}:${this.#lineAt(place)}: ${message}.`)
  }

  #problem(place: Node | number, message: string, hint?: string): PreflightError {
    return new PreflightError(
      `${this.#file}:${this.#lineAt(place)}: ${message}.`,
      hint === undefined ? {} : { hint },
    )
  }
}

const isNode = (value: unknown): value is Node =>
  isScalar(value) || isAlias(value) || isCollection(value)

const isMergeTag = (tag: string | undefined): boolean => tag === 'tag:yaml.org,2002:merge'
