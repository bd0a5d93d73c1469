import { join } from 'node:path'
import {
  API,
  type Checker,
  SignatureKind,
  SymbolFlags,
  type Symbol as TypeSymbol,
  type Type,
} from 'typescript/unstable/sync'

/** Checks have their own page. The others lead into the engine. */
const LEFT_OUT = /^(context|deployment|checks|deployed|ec2|control|withControl|#.*|__.*)$/
/** The most used fixtures. The others follow in the order of their declaration. */
const FIRST = [
  'database',
  'faults',
  'kubernetes',
  'runJob',
  'zones',
  'cassandra',
  'mysql',
  'postgresql',
]

/** The content of `docs/fixtures.md`: what the type `ScenarioFixtures` offers, with its comments. */
export function fixturesPage(root: string): string {
  const api = new API({ cwd: root })
  try {
    const config = join(root, 'tsconfig.json')
    const project = api.updateSnapshot({ openProjects: [config] }).getProject(config)
    const file = project?.program.getSourceFile(join(root, 'fixtures/index.ts'))
    const module = file && project?.checker.getSymbolAtLocation(file)
    const exported = module && project?.checker.getMemberInModuleExports(module, 'ScenarioFixtures')
    if (!project || !exported) throw new Error('fixtures/index.ts exports no ScenarioFixtures.')
    const { checker } = project
    const fixtures = checker.getDeclaredTypeOfSymbol(checker.getAliasedSymbol(exported))
    return `${[
      '# Fixtures',
      '<!-- Generated: npx vitest run tools/check/fixtures-page.test.ts -u -->',
      "This page lists what a scenario's body can ask for, and what those calls return. Await every call.\n[Write a scenario](write-a-scenario.md) has examples, and [Checks](checks.md) lists what `expect()` offers for these objects.",
      ...new Reference(checker).sectionsFrom(fixtures),
    ].join('\n\n')}\n`
  } finally {
    api.close()
  }
}

/** Walks from the fixtures to the objects with methods that they return. */
class Reference {
  readonly #checker: Checker
  /** The types that get a section, by their names, each with the first way to get such an object. */
  readonly #found = new Map<string, { readonly type: Type; readonly path: string }>()
  /** The members that have been described, each with the path of its section. */
  readonly #described = new Map<string, string>()

  constructor(checker: Checker) {
    this.#checker = checker
  }

  sectionsFrom(fixtures: Type): string[] {
    this.#found.set('', { type: fixtures, path: '' })
    const sections: string[] = []
    // The map grows meanwhile.
    for (const { type, path } of this.#found.values()) {
      const members = this.#membersOf(type).toSorted((a, b) => (path ? 0 : rank(a) - rank(b)))
      const byPlace = Map.groupBy(members, (one) => this.#described.get(placeOf(one)))
      const lines = (byPlace.get(undefined) ?? []).map((one) => this.#lineOf(one, path))
      const shared = [...byPlace].flatMap(([other, same]) =>
        other === undefined
          ? []
          : `- As for \`${other}\`: ${same.map(({ name }) => `\`${name}\``).join(', ')}.`,
      )
      const title = path.endsWith(')') ? `The result of \`${path}\`` : `\`${path}\``
      sections.push(`## ${path ? title : 'The body'}`, [...lines, ...shared].join('\n'))
    }
    return sections
  }

  #lineOf(member: TypeSymbol, owner: string): string {
    const checker = this.#checker
    this.#described.set(placeOf(member), owner)
    const type = checker.getTypeOfSymbol(member)
    const [signature] = this.#signaturesOf(type)
    const parameters = signature?.getParameters().map((one) => this.#parameterOf(one))
    const call = parameters ? `${member.name}(${parameters.join(', ')})` : member.name
    const path = [owner, `${member.name}${signature ? '()' : ''}`].filter(Boolean).join('.')
    const given = this.#inner(signature ? checker.getReturnTypeOfSignature(signature) : type)
    // The fields of other objects than fixtures are data, or lead into the engine.
    const result = given && (signature || owner === '') ? this.#resultOf(given, path) : ''
    const comment = checker.getDocumentationCommentOfSymbol(member).replaceAll(/\s+/g, ' ')
    const text = [comment.trim().replace(/; see `\w+`\.$/, '.'), result].filter(Boolean).join(' ')
    return `- \`${call}\`${text && ': '}${text}`
  }

  #parameterOf(parameter: TypeSymbol): string {
    const type = this.#checker.getTypeOfSymbol(parameter)
    const isOptions = /^(options|limit|params|__\d)$/.test(parameter.name)
    const fields =
      isOptions && type ? this.#checker.getPropertiesOfType(this.#inner(type) ?? type) : []
    return fields.length > 0 ? `{ ${fields.map(fieldOf).join(', ')} }` : parameter.name
  }

  #resultOf(type: Type, path: string): string {
    const members = this.#membersOf(type)
    if (members.length === 0 || type.isUnionType() || path === 'expect()') return ''
    const hasMethods = members.some(
      (one) => this.#signaturesOf(this.#checker.getTypeOfSymbol(one)).length > 0,
    )
    if (!hasMethods) return `It gives \`${members.map(fieldOf).join('`, `')}\`.`
    const key = members.map(placeOf).join()
    const known = this.#found.get(key)
    if (known) return `Its result is like that of \`${known.path}\`.`
    this.#found.set(key, { type, path })
    return ''
  }

  /** The type in a promise or a list. */
  #inner(given: Type | undefined): Type | undefined {
    const checker = this.#checker
    const type = given && checker.getNonNullableType(given)
    if (!type?.isTypeReference()) return type
    const isWrapper = type.getSymbol()?.name === 'Promise' || checker.isArrayLikeType(type)
    return isWrapper ? this.#inner(checker.getTypeArguments(type)[0]) : type
  }

  #signaturesOf(type: Type | undefined): ReturnType<Checker['getSignaturesOfType']> {
    return type ? this.#checker.getSignaturesOfType(type, SignatureKind.Call) : []
  }

  /** The public members that the project itself declares. */
  #membersOf(type: Type): TypeSymbol[] {
    return this.#checker.getPropertiesOfType(type).filter((member) => {
      const [declaration] = member.declarations
      if (!declaration || declaration.path.includes('/node_modules/')) return false
      if (LEFT_OUT.test(member.name) || declaration.path.includes('/lib.')) return false
      const tags = this.#checker.getJsDocTagsOfSymbol(member)
      if (tags.some(({ name }) => name === 'internal' || name === 'deprecated')) return false
      return !/^(private|protected) /.test(declaration.resolve()?.getText() ?? '')
    })
  }
}

function rank({ name }: TypeSymbol): number {
  return FIRST.includes(name) ? FIRST.indexOf(name) : FIRST.length
}

function placeOf({ name, declarations: [declaration] }: TypeSymbol): string {
  return `${declaration?.path}:${declaration?.index}:${name}`
}

function fieldOf({ name, flags }: TypeSymbol): string {
  return flags & SymbolFlags.Optional ? `${name}?` : name
}
