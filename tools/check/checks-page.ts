import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Matches a class of checks and its comment. */
const CLASS = /\/\*\*((?:(?!\*\/)[^])*)\*\/\n(?:export )?(?:abstract )?class (\w+Expectations)\b/
/** Matches a method and its comment. oxfmt indents methods by two spaces. */
const METHOD = /\n {2}\/\*\*((?:(?!\*\/)[^])*)\*\/\n {2}(?:async )?(to[A-Z]\w*)\(([^]*?)\): /g

/** Matches a field of a type, with its comment if it has one. */
const FIELD = /(?:\/\*\*((?:(?!\*\/)[^])*)\*\/\s*)?readonly (\w+\??):/g

interface Check {
  readonly name: string
  /** Names of its parameters and of the options' fields: `zones, { phase, of? }`, `...pods`. */
  readonly parameters: string
  readonly text: string
  /** The options that have a comment. */
  readonly options: readonly Option[]
}

interface Option {
  readonly name: string
  readonly text: string
}

/** All checks of one subject, such as a pod. */
interface Subject {
  readonly text: string
  readonly checks: readonly Check[]
}

/**
 * The content of `docs/checks.md`: all checks, with the comments from the sources.
 *
 * @param root of the project
 */
export function checksPage(root: string): string {
  const files = globSync('{fixtures,lib/runner/scenario,lib/databases}/**/*.ts', {
    cwd: root,
  }).toSorted()
  const subjects = files.flatMap((file) => subjectIn(join(root, file)) ?? [])
  return [
    '# Checks',
    '<!-- Generated: npx vitest run tools/check/checks-page.test.ts -u -->',
    'A scenario checks an object that it got from a fixture, for instance a pod: `await expect(pod).toReturn()`. [Write a scenario](write-a-scenario.md) has an example.',
    "For any other value, `expect` has vitest's matchers, `node:assert` works, and `check(name, fn)` waits: see [Checks of your own](write-a-scenario.md#checks-of-your-own).",
    ...subjects.flatMap(({ text, checks }) => [
      `## ${headingOf(text)}`,
      checks.flatMap(linesOf).join('\n'),
    ]),
  ].join('\n\n')
}

function linesOf({ name, parameters, text, options }: Check): string[] {
  return [
    `- \`${name}(${parameters})\`: ${text}`,
    ...options.map((option) => `  - \`${option.name}\`: ${option.text}`),
  ]
}

function subjectIn(file: string): Subject | undefined {
  const source = readFileSync(file, 'utf8')
  const [, comment = '', name] = CLASS.exec(source) ?? []
  if (name === undefined) return undefined
  const checks = [...source.matchAll(METHOD)].map(
    ([, text = '', method = '', parameters = '']): Check => {
      const options = optionsIn(parameters, file)
      const fields = `{ ${options.map((option) => option.name).join(', ')} }`
      return {
        name: method,
        parameters: [...parameters.matchAll(/(?:^|,\s*|\n\s*)(\.{0,3}\w+)\??(?=:| =)/g)]
          .map(([, parameter = '']) => (parameter === 'options' ? fields : parameter))
          .join(', '),
        text: textOf(text),
        options: options.filter((option) => option.text !== ''),
      }
    },
  )
  return { text: textOf(comment), checks }
}

/** The fields of the parameter `options`, whose type is written there or has a name. */
function optionsIn(parameters: string, file: string): Option[] {
  const [, type = ''] = /\boptions: ([^]*)/.exec(parameters) ?? []
  const [typeName] = /^\w+/.exec(type) ?? []
  const fields = typeName === undefined ? type : fieldsOf(typeName, file)
  return [...fields.matchAll(FIELD)].map(([, text = '', name = '']) => ({
    name,
    text: textOf(text),
  }))
}

/**
 * The source of a type's fields, also if the file imports the type.
 *
 * @throws Error if the type can't be found
 */
function fieldsOf(type: string, file: string): string {
  const source = readFileSync(file, 'utf8')
  const [, fields] = new RegExp(`interface ${type} \\{([^]*?)\\n\\}`).exec(source) ?? []
  if (fields !== undefined) return fields
  const [, other] = new RegExp(`type ${type} = (\\w+)\\n`).exec(source) ?? []
  if (other !== undefined) return fieldsOf(other, file)
  const imported = new RegExp(`import [^']*\\b${type}\\b[^']*'(.*)'`).exec(source)
  if (!imported) throw new Error(`${file} neither has nor imports the type ${type}.`)
  return fieldsOf(type, join(dirname(file), imported[1] ?? ''))
}

/** `Checks of `mysql`.` becomes `mysql`. */
function headingOf(text: string): string {
  const what = text.replace(/^Checks of /, '').replace(/\.$/, '')
  return `${what.charAt(0).toUpperCase()}${what.slice(1)}`
}

/** The text of a comment, without its stars and tags. */
function textOf(comment: string): string {
  const [text = ''] = comment.replaceAll(/\n\s*\*/g, '\n').split(/\n\s*@\w+/)
  return text.replaceAll(/\s+/g, ' ').trim()
}
