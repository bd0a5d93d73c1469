/** Reads `[ … ]`, `[[ … ]]` and the patterns of `case` in one way. */
import type { Command, SyntaxNode, TestExpression, Word } from 'unbash'
import { FAILED } from './scope.ts'
import { textOf, valueOf } from './words.ts'

export type Test =
  | { readonly not: Test }
  | { readonly operator: '&&' | '||'; readonly operands: readonly Test[] }
  | { readonly words: readonly SyntaxNode[] }

export function literal(value: string): Word {
  return { type: 'Word', text: value, value, pos: 0, end: 0 }
}

export function testOfExpression(node: TestExpression): Test {
  if (node.type === 'TestGroup') return testOfExpression(node.expression)
  if (node.type === 'TestUnary') return { words: [literal(node.operator), node.operand] }
  if (node.type === 'TestBinary') return { words: [node.left, literal(node.operator), node.right] }
  if (node.type === 'TestLogical')
    return { operator: node.operator, operands: node.operands.map(testOfExpression) }
  const test = testOfExpression(node.operand)
  return node.negations.length % 2 === 1 ? { not: test } : test
}

export function testOfCommand({ name, args }: Command): Test | undefined {
  if (name?.value === '[') return testOfWords(args.slice(0, -1))
  return name?.value === 'test' ? testOfWords(args) : undefined
}

function testOfWords(words: readonly SyntaxNode[]): Test {
  const values = words.map((word) => valueOf(word))
  if (values.includes('(')) return { words }
  for (const [flag, operator] of [
    ['-o', '||'],
    ['-a', '&&'],
  ] as const) {
    const at = values.indexOf(flag, 2)
    if (at > 0)
      return { operator, operands: [words.slice(0, at), words.slice(at + 1)].map(testOfWords) }
  }
  // Without quotes, an empty variable leaves `[ -n ]`, which is true as well.
  if (/^-n \$\{?\w+\}?$/.test(words.map(textOf).join(' '))) return testOfWords(words.slice(0, 1))
  if (values[0] === '!') return { not: testOfWords(words.slice(1)) }
  return { words: words.length === 1 ? [literal('-n'), ...words] : words }
}

/** The result of a command that only compares constants. */
export function resultOf([program, ...args]: readonly string[]): boolean | undefined {
  if (program === 'true' || program === 'false') return program === 'true'
  if (program !== 'test') return undefined
  const [left = '', operator = '', right = ''] = args
  const isFailure = left === FAILED && right === '0'
  if (!isFailure && args.some((word) => /[$`*?[({~]/.test(word))) return undefined
  if (args.length === 2 && /^-[nz]$/.test(left)) return (operator === '') === (left === '-z')
  if (args.length !== 3) return undefined
  if (/^(==?|!=)$/.test(operator)) return (left === right) === (operator !== '!=')
  const areNumbers = isFailure || [left, right].every((word) => /^(0|[1-9]\d*)$/.test(word))
  return areNumbers && /^-(eq|ne)$/.test(operator)
    ? (left === right) === (operator === '-eq')
    : undefined
}
