import { forEachChild, parse, type ParsedScript, type SyntaxNode } from 'unbash'
import { print } from 'unbash/printer'
import { COMMENT, withoutComments } from '../in-text.ts'
import { SETS_VARIABLES } from './programs.ts'

/** The only value of a variable; undefined if it is unknown. */
type Lookup = (name: string) => string | undefined

/** A word without its quotes. What `lookup` doesn't know stays as it was written. */
export function valueOf(node: SyntaxNode, lookup: Lookup = () => undefined): string {
  if (node.type === 'Assignment') return `${node.name}=${valueOf(node.value, lookup)}`
  if (node.type === 'ArrayValue') return node.elements.map((one) => valueOf(one, lookup)).join(' ')
  if (node.type === 'SimpleExpansion') return lookup(node.text.slice(1)) ?? node.text
  if (node.type === 'ParameterExpansion') {
    const { parameter, prefix, index, operation, text } = node
    const value = prefix || (index && !/^[@*]$/.test(index.text)) ? undefined : lookup(parameter)
    if (value === undefined || !operation) return value ?? text
    if (operation.type === 'Remove')
      return trimmed(value, operation.operator, operation.operand.text) ?? text
    if (operation.type !== 'Default' || operation.operator.endsWith('+')) return text
    if (value !== '') return value
    return operation.operator === ':-' ? valueOf(operation.operand, lookup) : text
  }
  const isJoined =
    node.type === 'Word' || node.type === 'DoubleQuoted' || node.type === 'HereDocBody'
  if (isJoined && node.parts) return node.parts.map((part) => valueOf(part, lookup)).join('')
  return 'value' in node ? String(node.value) : textOf(node)
}

/** `${a##*-}` and its kin; undefined unless the value is a plain name and the pattern is simple. */
function trimmed(value: string, operator: string, pattern: string): string | undefined {
  if (!/^[\w.-]{0,253}$/.test(value) || !/^[\w.?-]*\*?[\w.?-]*$/.test(pattern)) return undefined
  const whole = new RegExp(
    `^${pattern.replaceAll('.', '[.]').replaceAll('?', '.').replace('*', '.*')}$`,
  )
  const splits = Array.from({ length: value.length + 1 }, (_, cut) => {
    const rest = value.length - cut
    return operator.startsWith('#')
      ? [value.slice(0, cut), value.slice(cut)]
      : [value.slice(rest), value.slice(0, rest)]
  })
  return (
    splits
      .filter(([removed = '']) => whole.test(removed))
      .at(operator.length === 2 ? -1 : 0)?.[1] ?? value
  )
}

/** A word with its quotes, but without the layout and the comments of its substitutions. */
export function textOf(node: SyntaxNode): string {
  if (node.type === 'Assignment') return `${node.name}=${textOf(node.value)}`
  if (node.type === 'ArrayValue') return `(${node.elements.map(textOf).join(' ')})`
  if (node.type === 'DoubleQuoted') return `"${node.parts.map(textOf).join('')}"`
  if (node.type === 'Word' && node.parts) return node.parts.map(textOf).join('')
  if (node.type === 'CommandExpansion' && node.script && !node.script.errors?.length)
    return `$(${print(node.script).trim()})`
  return 'text' in node ? node.text : ''
}

/** A word of several lines is often code in another language. */
export function codeOfWord(word: string): string {
  return word.includes('\n') ? withoutComments(word) : word
}

export interface Expansions {
  readonly names: Set<string>
  /** The variables that `${a:=1}` or arithmetic may change. */
  readonly changed: Set<string>
  readonly scripts: ParsedScript[]
}

/** The variables and substitutions in some words. */
export function expansionsIn(nodes: readonly SyntaxNode[]): Expansions {
  const found: Expansions = { names: new Set(), changed: new Set(), scripts: [] }
  const visit = (node: SyntaxNode): void => {
    if (node.type === 'SimpleExpansion') found.names.add(node.text.slice(1))
    if (node.type === 'Assignment' && (node.append || node.index)) found.names.add(node.name)
    if (node.type === 'ArithmeticWord') found.names.add(node.value.replace('$', ''))
    if (node.type === 'ArithmeticUnary' || node.type === 'ArithmeticBinary') {
      const target = 'left' in node ? node.left : node.operand
      if (target.type === 'ArithmeticWord' && /^(\+\+|--|[^=!<>]?=)$/.test(node.operator))
        found.changed.add(target.value)
    }
    if (node.type === 'ParameterExpansion') {
      found.names.add(node.parameter)
      if (node.operation?.operator.endsWith('=')) found.changed.add(node.parameter)
    }
    if (node.type === 'Script') found.scripts.push(node)
    else forEachChild(node, visit)
  }
  for (const node of nodes) visit(node)
  return found
}

/** The variables that a node, or a function that it calls, may set. */
export function variablesSetIn(
  root: SyntaxNode,
  functions: ReadonlyMap<string, SyntaxNode>,
): Set<string> {
  const { changed } = expansionsIn([root])
  const nodes = new Set([root])
  for (const node of nodes) {
    forEachChild(node, (child) => nodes.add(child))
    if (node.type === 'Assignment') changed.add(node.name)
    if (node.type === 'Function') for (const name of expansionsIn([node]).changed) changed.add(name)
    if (node.type !== 'Command' || !node.name) continue
    nodes.add(functions.get(node.name.value) ?? root)
    if (/^(shift|set)$/.test(node.name.value)) changed.add('@')
    if (SETS_VARIABLES.test(node.name.value))
      for (const { text } of node.args) changed.add(/\w+/.exec(text)?.[0] ?? '')
  }
  return changed
}

/** Splits a text as a shell would, so `${a%% *}` is one word. */
export function wordsIn(text: string): string[] {
  const words: string[] = []
  const visit = (node: SyntaxNode): void => {
    if (node.type === 'Word' || node.type === 'Assignment') words.push(valueOf(node))
    else forEachChild(node, visit)
  }
  visit(parse(text))
  return words
}

/** Removes the comments of a text that may be a script. A `#` in a quoted word begins none. */
export function withoutShellComments(source: string): string {
  if (source.search(COMMENT) < 0) return source
  const masked = source.split('')
  const visit = (node: SyntaxNode): void => {
    if (node.type === 'Word' && !node.text.includes('\n')) masked.fill('_', node.pos, node.end)
    else if (node.type !== 'Script' || node.source === undefined) forEachChild(node, visit)
  }
  visit(parse(source))
  const kept = withoutComments(masked.join('')).split('\n')
  return source
    .split('\n')
    .map((line, at) => line.slice(0, kept[at]?.length))
    .join('\n')
}
