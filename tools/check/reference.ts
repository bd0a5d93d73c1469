import { join } from 'node:path'
import {
  API,
  type Checker,
  SignatureKind,
  SymbolFlags,
  type Symbol as TypeSymbol,
  type Type,
} from 'typescript/sync'
import { declarationOf, FAULT_NAMES } from '../../lib/base/model/built-in-faults.ts'
import { TARGETS } from '../../lib/base/model/choices.ts'
import { CUSTOM_FAULT } from '../../lib/base/model/custom-fault.ts'
import { settingsLines } from './settings-reference.ts'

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

const GENERATED = '<!-- Generated: npx vitest run tools/check/reference.test.ts -u -->'

/** The generated pages of `docs/reference/`: what the exported types offer, with their comments. */
export function referencePages(root: string): Record<'fixtures' | 'checks' | 'settings', string> {
  const api = new API({ cwd: root })
  try {
    const config = join(root, 'tsconfig.json')
    const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config)
    if (!project) throw new Error(`The compiler can't read ${config}.`)
    const { checker, program } = project
    const exportOf = (path: string, name: string): TypeSymbol => {
      const file = program.getSourceFile(join(root, path))
      const module = file && checker.getSymbolAtLocation(file)
      const exported = module && checker.getMemberInModuleExports(module, name)
      if (!exported) throw new Error(`${path} exports no ${name}.`)
      return exported
    }
    const fixtures = checker.getDeclaredTypeOfSymbol(
      checker.getAliasedSymbol(exportOf('fixtures/index.ts', 'ScenarioFixtures')),
    )
    const settings = checker.getDeclaredTypeOfSymbol(
      exportOf('lib/runner/config/settings.ts', 'Settings'),
    )
    const reference = new Reference(checker)
    return {
      fixtures: pageOf([
        '# Fixtures',
        GENERATED,
        "This page lists what a scenario's body can ask for, and what those calls return. Each kind of result, such as a pod, is described under the first call that returns it.\n[Write a scenario](../scenarios/writing.md) has examples, and [Checks](checks.md) lists what `expect()` offers for these objects.",
        ...reference.sectionsFrom(fixtures),
        '## Hooks',
        "Import these from `'zonefall'`.",
        ['beforeAll', 'beforeEach', 'afterEach', 'afterAll']
          .map(
            (name) =>
              `- \`${name}(body)\`: ${commentOf(checker, exportOf('fixtures/scenario.ts', name))}`,
          )
          .join('\n'),
      ]),
      checks: pageOf([
        '# Checks',
        GENERATED,
        'A check, or matcher, is about an object from a fixture, for instance a pod: `await expect(pod).toReturn()`. Each heading names one call that returns such an object, or a list of them.',
        'Start with [the common ones](../start/first-scenario.md#the-core). For any other value, write [a check of your own](../scenarios/writing.md#checks-of-your-own).',
        ...reference.checkSections(),
      ]),
      settings: pageOf([
        '# Settings',
        GENERATED,
        "These are all settings of `zonefall.config.ts`. `npx zonefall init --print` shows an example of each.\nA flag overrides a variable, and a variable overrides the file. No setting can allow more than the cluster's consent does.\nAll are optional, except the required fields of a group that you set.",
        settingsLines(checker, settings, (symbol) => commentOf(checker, symbol)).join('\n'),
      ]),
    }
  } finally {
    api.close()
  }
}

/** Walks from the fixtures to the objects with methods that they return. */
class Reference {
  readonly #checker: Checker
  /** The types that get a section, by their names, each with the first way to get such an object. */
  readonly #found = new Map<string, { readonly type: Type; readonly path: string }>()
  /** The same for the types of checks, each with the way to get their subject. */
  readonly #subjects = new Map<string, { readonly type: Type; readonly path: string }>()
  /** The places and the lines of the members that have been described, each with the path of its section. */
  readonly #described = new Map<string, string>()
  /** The fields of the latest argument that had some. A long list is not repeated. */
  #lastFields = ''

  constructor(checker: Checker) {
    this.#checker = checker
  }

  sectionsFrom(fixtures: Type): string[] {
    this.#found.set('', { type: fixtures, path: '' })
    const sections: string[] = []
    // The map grows meanwhile.
    for (const { type, path } of this.#found.values()) {
      const members = this.#membersOf(type).toSorted((a, b) => (path ? 0 : rank(a) - rank(b)))
      const title = path.endsWith(')') ? `The result of \`${path}\`` : `\`${path}\``
      sections.push(
        `## ${path ? title : 'The body'}`,
        this.#linesOf(members, path, (one) => this.#defaultsOf(one)),
      )
    }
    return sections
  }

  /** The checks of all objects that `sectionsFrom` has found. */
  checkSections(): string[] {
    const checker = this.#checker
    return [...this.#subjects.values()].flatMap(({ type, path }) => {
      const matchers = this.#membersOf(type).filter(({ name }) => /^to[A-Z]/.test(name))
      const lines = this.#linesOf(matchers, `expect(${path})`, (matcher) => {
        const [signature] = this.#signaturesOf(checker.getTypeOfSymbol(matcher))
        const options = (signature?.getParameters() ?? [])
          .flatMap((parameter) => this.#optionsOf(parameter))
          .filter(
            (option) => commentOf(checker, option) !== '' && !this.#described.has(placeOf(option)),
          )
        for (const option of options) this.#described.set(placeOf(option), matcher.name)
        return options.map((option) => `  - \`${fieldOf(option)}\`: ${commentOf(checker, option)}`)
      })
      return lines === '' ? [] : [`## \`expect(${path})\``, lines]
    })
  }

  /** The options of a method whose comments name a default, each only where it first appears. */
  #defaultsOf(method: TypeSymbol): string[] {
    const [signature] = this.#signaturesOf(this.#checker.getTypeOfSymbol(method))
    const options = (signature?.getParameters() ?? []).flatMap((one) => this.#optionsOf(one))
    return options.flatMap((option) => {
      const comment = commentOf(this.#checker, option)
      if (!/\bdefault\b/i.test(comment) || this.#described.has(placeOf(option))) return []
      this.#described.set(placeOf(option), method.name)
      return `  - \`${fieldOf(option)}\`: ${comment}`
    })
  }

  /** Describes each member only once, and otherwise names the section that has it. */
  #linesOf(
    members: readonly TypeSymbol[],
    path: string,
    below: (member: TypeSymbol) => string[] = () => [],
  ): string {
    const lines: string[] = []
    const elsewhere = new Map<string, string[]>()
    for (const member of members) {
      const known = this.#described.get(placeOf(member))
      const line = known === undefined ? this.#lineOf(member, path) : ''
      // Two fixtures may each declare a method, with the same signature and comment.
      const section = known ?? this.#described.getOrInsert(line, path)
      this.#described.set(placeOf(member), section)
      if (known === undefined && section === path) lines.push(line, ...below(member))
      else elsewhere.getOrInsert(section, []).push(`\`${member.name}\``)
    }
    const shared = [...elsewhere].map(
      ([other, names]) => `- As for \`${other}\`: ${names.join(', ')}.`,
    )
    return [...lines, ...shared].join('\n')
  }

  #lineOf(member: TypeSymbol, owner: string): string {
    const checker = this.#checker
    const type = checker.getTypeOfSymbol(member)
    const [signature] = this.#signaturesOf(type)
    const parameters = signature?.getParameters().map((one) => this.#parameterOf(one))
    const call = parameters ? `${member.name}(${parameters.join(', ')})` : member.name
    const path = [owner, `${member.name}${signature ? '()' : ''}`].filter(Boolean).join('.')
    const given = this.#inner(signature ? checker.getReturnTypeOfSignature(signature) : type)
    // The fields of other objects than fixtures are data, or lead into the engine.
    const result = given && (signature || owner === '') ? this.#resultOf(given, path) : ''
    const fault = owner === 'faults' ? faultText(member.name) : ''
    const text = [commentOf(checker, member), result, fault].filter(Boolean).join(' ')
    return `- \`${call}\`${text && ': '}${text}`
  }

  #parameterOf(parameter: TypeSymbol): string {
    const fields = this.#optionsOf(parameter)
    const type = this.#checker.getTypeOfSymbol(parameter)
    const names = fields.map(fieldOf).join(', ')
    const repeats =
      this.#lastFields.includes(',') && fields.length > 8 && names.startsWith(this.#lastFields)
    const shape = `{ ${repeats ? names.replace(this.#lastFields, '…the same') : names} }`
    if (fields.length > 0) this.#lastFields = names
    if (fields.length > 0) return type && this.#checker.isArrayLikeType(type) ? `[${shape}]` : shape
    const isRest = parameter.declarations[0]?.resolve()?.getText().startsWith('...')
    return `${isRest ? '...' : ''}${parameter.name}`
  }

  #optionsOf(parameter: TypeSymbol): readonly TypeSymbol[] {
    const type = this.#inner(this.#checker.getTypeOfSymbol(parameter))
    if (!type) return []
    const all = this.#checker.getPropertiesOfType(type).filter((one) => !this.#isHidden(one))
    if (/^(options|limit|params|__\d)$/.test(parameter.name)) return all
    // Any other argument shows its fields if it is plain data that an author writes out.
    const isText = (one: TypeSymbol): boolean =>
      /^readonly \w+: string;?$/.test(one.declarations[0]?.resolve()?.getText() ?? '')
    return all.filter(isText).length > 1 && all.length <= 3 ? all : []
  }

  #noteChecks(type: Type, path: string): void {
    const checker = this.#checker
    const member = checker.getPropertiesOfType(type).find(({ name }) => name === 'checks')
    const checks = member && checker.getTypeOfSymbol(member)
    const key = checks && this.#membersOf(checks).map(placeOf).join()
    if (key && !this.#subjects.has(key)) this.#subjects.set(key, { type: checks, path })
  }

  #resultOf(type: Type, path: string): string {
    this.#noteChecks(type, path)
    const members = this.#membersOf(type)
    if (members.length === 0 || type.isUnionType() || path === 'expect()') return ''
    const hasMethods = members.some(
      (one) => this.#signaturesOf(this.#checker.getTypeOfSymbol(one)).length > 0,
    )
    if (!hasMethods) return `It gives \`${members.map(fieldOf).join('`, `')}\`.`
    // The engine's own objects, such as a pod's recorder, are not for scenarios.
    if (members.every(({ declarations }) => declarations[0]?.path.includes('/lib/cluster/')))
      return ''
    const key = members.map(placeOf).join()
    if (!this.#found.has(key)) this.#found.set(key, { type, path })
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

  #isHidden(symbol: TypeSymbol): boolean {
    const tags = this.#checker.getJsDocTagsOfSymbol(symbol)
    return tags.some(({ name }) => name === 'internal')
  }

  /** The public members that the project itself declares. */
  #membersOf(type: Type): TypeSymbol[] {
    return this.#checker.getPropertiesOfType(type).filter((member) => {
      const [declaration] = member.declarations
      if (!declaration || declaration.path.includes('/node_modules/')) return false
      if (LEFT_OUT.test(member.name) || declaration.path.includes('/lib.')) return false
      if (this.#isHidden(member)) return false
      return !/^(private|protected) /.test(declaration.resolve()?.getText() ?? '')
    })
  }
}

function commentOf(checker: Checker, symbol: TypeSymbol): string {
  const comment = checker.getDocumentationCommentOfSymbol(symbol).replaceAll(/\s+/g, ' ')
  return comment.trim().replace(/; see `\w+`\.$/, '.')
}

/** The name by which a scenario declares the fault of this method, and where it works. */
function faultText(method: string): string {
  const name = FAULT_NAMES.find((one) => declarationOf(one).method === method)
  if (name === undefined || name === CUSTOM_FAULT) return ''
  const { targets } = declarationOf(name)
  const where =
    targets.length < TARGETS.length ? ` It needs the ${targets.join(' or ')} target.` : ''
  return `Declare \`${name}\`.${where}`
}

function pageOf(parts: readonly string[]): string {
  return `${parts.join('\n\n')}\n`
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
