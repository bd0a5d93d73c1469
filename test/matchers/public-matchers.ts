import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type ESTree, parseSync, Visitor } from 'rolldown/utils'

/** Lower layers can't record evidence, so they have no matchers. */
const SOURCES = '{fixtures,lib/runner,lib/databases}/**/*.ts'

/** Every matcher that `expect()` can offer, as `Class.toMatcher`. Many classes aren't exported, so it parses them. */
export function publicMatchers(root: string): string[] {
  return globSync(SOURCES, { cwd: root })
    .filter((file) => !/\.test\.ts$|\/testing\//.test(file))
    .flatMap((file) => matchersIn(readFileSync(join(root, file), 'utf8')))
    .toSorted()
}

/** The public members of a module's classes that are named like a matcher. */
export function matchersIn(source: string): string[] {
  if (!/\bclass\b/.test(source)) return []
  const found: string[] = []
  const visit = (node: ESTree.Class): void => {
    for (const member of node.body.body) {
      if (!('key' in member) || member.key.type !== 'Identifier') continue
      const isPublic = !member.static && (member.accessibility ?? 'public') === 'public'
      const { name } = member.key
      if (isPublic && /^to(?!String$|JSON$)[A-Z]/.test(name)) found.push(`${node.id?.name}.${name}`)
    }
  }
  const { program } = parseSync('source.ts', source)
  new Visitor({ ClassDeclaration: visit, ClassExpression: visit }).visit(program)
  return found
}
