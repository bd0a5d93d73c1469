/** The scripts and configurations that a survey doesn't read. It only searches their text for names. */
import { basename, dirname, join, resolve } from 'node:path'
import { cached } from '../../topology/node-index.ts'
import { recordAt } from '../../../base/std/fields.ts'
import { shellWord } from '../../../base/std/shell-word.ts'
import { TEMPLATE_FILE } from '../../../cluster/manifests/repository/read-file.ts'
import { readText } from '../../../cluster/manifests/repository/read-text.ts'
import { foldersUp, type Repository } from '../../../cluster/manifests/repository/repository.ts'
import {
  fileOf,
  type Source,
  type SourceObject,
  type Unapplied,
  type Variable,
} from '../../../cluster/manifests/repository/source.ts'
import type { DiscoveredDatabase } from '../../topology/discover.ts'
import {
  asOneCommand,
  commandsIn,
  installsChart,
  isHarmless,
  namesFolder,
  namesOneChart,
  OTHER_VALUES,
  patternOf,
  wordsIn,
} from './commands.ts'
import type { Release } from './releases.ts'

/** Languages that describe infrastructure. */
const LANGUAGE = /\.(tf|tofu|tfvars|hcl|jsonnet|libsonnet|cue|dhall|pkl|bicep)(\.json)?$|^Tiltfile$/
/** Code does so in a folder with such a file. */
const CODE = /\.([cm]?[jt]s|py|go|cs|java|kts?|rb|rs|rake|gradle)$|(^|\/)Rakefile$/
const PROJECT_OF_CODE = /^(Pulumi\.ya?ml|cdk8s\.yaml|cdk(tf)?\.json)$/
/** Scripts, pipelines and settings. */
const SCRIPT =
  /\.(ya?ml|sh|bash|ps1|mk|env|envrc|properties|toml|groovy|gotmpl)$|^\.env|^(make|just|jenkins)file$/i
/** Other code may deploy something if it has one of these words. Nothing in such a program counts as harmless. */
const DEPLOYS = /\b(helm|kubectl)\b|stateful_?set/i
const RUNS_CODE = /^#!.*\b(python|node|deno|bun|ruby|uv)/
const TEST_CODE = /^test_|[._](test|spec|scenario)\.|Tests?\./
/** Most JSON is data. This has scripts, or the values of a chart. */
const JSON_SCRIPT = /^package\.json$|values.*(?<!\.schema)\.json$/
const CLOUDFORMATION_NODES = /AWS::EKS::(Cluster|Nodegroup)\b/
const NEVER_DEPLOYED = /^(docker-)?compose\b|^\.(pre-commit|\w*lint)|^(dependabot|mkdocs)\.|-lock\./
/** What helm reads of a chart, and what is there for its tests and its readers. */
const OF_CHART = /^((Chart|values)\.yaml$|(templates|charts|crds|files|ci|tests?|examples?)\/)/
const DEFINES_NODES =
  /(?<!\/)node[_-]?(group|pool)|(aws_eks|google_container|azurerm_kubernetes)_cluster|\beks\.Cluster\(|\b(eksctl|kops|aks) +create|clusters +create/i
const RENDER = 'npx zonefall survey -f -'

export class UnreadFiles {
  /** The files that were rendered into some source, and the commands of helm that such a source stands for. */
  readonly applied: Set<string> = new Set()
  readonly mentionIn: (text: string) => string | undefined
  readonly #repository: Repository
  readonly #texts = new Map<string, string>()
  readonly #undecodable = new Set<string>()
  #scripts: [passed: number, files: string[]] | undefined
  #projects: ReadonlySet<string> | undefined
  /** What may change a database, by the file that has it. */
  #commands: ReadonlyMap<string, readonly string[]> = new Map()
  #releases: readonly Release[] = []

  /** @param mentionIn gives the title of a known database that a text mentions */
  constructor(repository: Repository, mentionIn: (text: string) => string | undefined) {
    this.#repository = repository
    this.mentionIn = mentionIn
  }

  /** Call it once all sources are read. It leaves out the files that may deploy a database of their own. */
  nameUnread(releases: readonly Release[]): void {
    const repository = this.#repository
    const isOpen = (command: string): boolean =>
      !isHarmless(command) || (installsChart(command) && !this.applied.has(command))
    // If Argo CD or the user gives a chart its values, its other values files are not in use.
    const isSpare = (file: string): boolean =>
      basename(file).includes('values') &&
      repository.passedFiles.has(join(dirname(file), 'Chart.yaml'))
    const files = this.scripts().filter(
      (file) => !this.applied.has(file) && !isSpare(file) && this.isUnread(file),
    )
    const programs = [...repository.passedFiles].filter(
      (file) =>
        this.#isCode(file) &&
        !TEST_CODE.test(basename(file)) &&
        DEPLOYS.test(this.textOf(file)) &&
        this.isUnread(file),
    )
    this.#commands = new Map<string, readonly string[]>([
      ...files.map((file) => [file, commandsIn(this.textOf(file)).filter(isOpen)] as const),
      ...programs.toSorted().map((file) => [file, [asOneCommand(this.textOf(file))]] as const),
    ])
    this.#releases = releases
    const told = new Set([
      ...repository.leftOut.map(({ path }) => path),
      ...releases.map(({ origin }) => fileOf(origin)),
    ])
    for (const [file, commands] of this.#commands) {
      const isLanguage = this.#isLanguage(file) || TEMPLATE_FILE.test(file)
      const title = this.mentionIn(
        isLanguage ? this.textOf(file) : commands.filter(installsChart).join('\n'),
      )
      const what = this.#undecodable.has(file)
        ? "can't be read as text"
        : title && `mentions ${title}, and was not read`
      const path = what && repository.nameOf(file)
      if (!path || told.has(path)) continue
      const hint = `Render what it deploys, and pipe that into ${RENDER}. If that is no database, add --exclude ${shellWord(path)}.`
      repository.leaveOut({ kind: 'external', path, reason: `${path} ${what}.`, hint })
    }
  }

  /** @param objects the workloads of the database, and the ConfigMaps that they name */
  about(
    { name, system, schemas = [] }: DiscoveredDatabase,
    { chart, name: source }: Source,
    objects: readonly SourceObject[],
  ): Unapplied[] {
    const names = [name, ...objects.map(({ object }) => object.metadata.name)].map((one) =>
      RegExp.escape(one),
    )
    if (chart) names.push(String.raw`([cC]hart|CHART|name)\W+${RegExp.escape(basename(chart))}`)
    // In an address, an image or a longer path, the name has a colon, a dot or a slash beside it.
    const named = new RegExp(
      String.raw`(?<![\w@-]|//)(${names.join('|')})(-\d+)?(?![\w-]|[:./][\w/*$])`,
    )
    const paths = objects.map(({ origin }) => resolve(fileOf(origin)))
    const folder = chart ?? resolve(source)
    const namesPath = (command: string): boolean => {
      // Only a pipe changes the manifests of a whole folder.
      const isForFolder = chart !== undefined || command.includes('|')
      if (!isForFolder && !/\.(ya?ml|json)|\/\*/.test(command)) return false
      const from = installsChart(command)
        ? [folder, dirname(folder)]
        : chart
          ? []
          : [dirname(folder)]
      return [...new Set(wordsIn(command))].some((word) =>
        /\w.*(\.(ya?ml|json)|\/\*)$/.test(word)
          ? paths.some((path) => patternOf(word).test(path))
          : isForFolder && namesFolder(word, folder, from),
      )
    }
    const namesValues = (command: string): boolean =>
      chart !== undefined &&
      !installsChart(command) &&
      wordsIn(command).some(
        (word) => basename(word).includes('values') && namesFolder(dirname(word), chart, []),
      )
    const isProxy = (text: string): boolean =>
      system?.proxy?.test(text) === true && text.includes(name)
    const read = new Set(schemas.map(({ path }) => resolve(path)))
    const isClient = (word: string): boolean =>
      system?.clients?.some(({ program }) => program.test(word)) === true
    const concerns = (file: string, command: string): boolean => {
      if (this.#isCode(file)) return named.test(command) || namesPath(command)
      if (!chart && installsChart(command)) return isProxy(command)
      if (system?.schema?.keyword.test(command) && this.#isLanguage(file)) return true
      // A schema's statements were read from its script.
      if (read.has(file) && wordsIn(command).some(isClient)) return false
      if (!named.test(command) && !namesPath(command) && !namesValues(command)) return false
      return installsChart(command) || !isHarmless(command, system?.clients)
    }
    // In `charts/$APP` or a loop over `charts/*`, any chart may get the values.
    const setsAny = (commands: readonly string[]): boolean =>
      chart !== undefined &&
      commands.some((one) => installsChart(one) && OTHER_VALUES.test(one) && !namesOneChart(one)) &&
      commands.flatMap(wordsIn).some((word) => word.includes('*') && namesFolder(word, chart, []))
    return [
      ...[...this.#commands].flatMap(([file, commands]) => {
        const isSuspect = setsAny(commands) || commands.some((one) => concerns(file, one))
        if (!this.#undecodable.has(file) && !isSuspect) return []
        const path = this.#repository.nameOf(file)
        const reason = `${path} may change this database, and was not read. If it doesn't, add --exclude ${shellWord(path)}.`
        return { path, reason }
      }),
      ...this.#releases
        .filter((one) => isProxy(JSON.stringify([one.chart, one.values])))
        .map(({ origin, command }) => ({
          path: fileOf(origin),
          reason: `${origin} installs a proxy for it, from a chart that was not rendered.`,
          command,
        })),
    ]
  }

  definersOfNodes(): string[] {
    const defines = (file: string): boolean =>
      this.#commands.get(file)?.some((command) => DEFINES_NODES.test(command)) === true ||
      ((this.#commands.has(file) || /\.(json|template)$/.test(file)) &&
        CLOUDFORMATION_NODES.test(this.textOf(file)))
    return [...this.#repository.passedFiles]
      .filter(defines)
      .toSorted()
      .map((file) => this.#repository.nameOf(file))
  }

  /** Among the scripts, the configurations, the manifests and the READMEs. */
  mentioningDatabases(): string[] {
    const has = (file: string): boolean =>
      this.mentionIn(this.textOf(file)) !== undefined ||
      /^apiVersion:.*(database|db\b)/m.test(this.textOf(file))
    return [...this.scripts(), ...this.readmes()]
      .filter(has)
      .map((file) => this.#repository.nameOf(file))
  }

  /** The first file that gives a variable another value than its default. */
  setterOf({ name, assumed }: Variable): Unapplied | undefined {
    const assignment = new RegExp(
      String.raw`(?<![\w$]|\$\{)${name}["']?[ \t]*(?:[:?]?=|:|\n\s*value:)[ \t]*["']?([^\s"',}]*)`,
      'g',
    )
    // A container's variable that passes the value on doesn't set it.
    const differs = ([, value = '']: RegExpMatchArray): boolean =>
      value !== assumed && !value.startsWith(`\${${name}`)
    const file = this.scripts().find(
      (one) =>
        this.textOf(one).includes(name) && this.textOf(one).matchAll(assignment).some(differs),
    )
    if (file === undefined) return undefined
    const path = this.#repository.nameOf(file)
    const reason = `The survey used the default of \${${name}}, but ${path} sets that variable.`
    return { path, reason, command: withVariable(name) }
  }

  /** The manifests are among them. */
  scripts(): string[] {
    const { passedFiles } = this.#repository
    const isScript = (file: string): boolean =>
      SCRIPT.test(basename(file)) ||
      JSON_SCRIPT.test(basename(file)) ||
      TEMPLATE_FILE.test(file) ||
      this.#isLanguage(file) ||
      (!basename(file).includes('.') && this.textOf(file).startsWith('#!') && !this.#isCode(file))
    if (this.#scripts?.[0] !== passedFiles.size)
      this.#scripts = [passedFiles.size, [...passedFiles].filter(isScript).toSorted()]
    return this.#scripts[1]
  }

  readmes(): string[] {
    return [...this.#repository.passedFiles]
      .filter((file) => /\/readme[^/]*$/i.test(file))
      .toSorted()
  }

  /** Without comments, and with continued lines joined. */
  textOf(file: string): string {
    return cached(this.#texts, file, () => {
      try {
        const { text } = readText(file)
        if (basename(file) === 'package.json') return scriptsOfPackage(text)
        return text.replaceAll(/^[ \t]*(#(?!!)|\/\/).*|\\\r?\n/gm, '')
      } catch {
        this.#undecodable.add(file)
        return ''
      }
    })
  }

  /** Whether a script or configuration may be deployed, but is no manifest and no part of a chart or kustomization. */
  isUnread(file: string): boolean {
    const repository = this.#repository
    const isOfChart = (folder: string): boolean =>
      repository.passedFiles.has(join(folder, 'Chart.yaml')) &&
      OF_CHART.test(file.slice(folder.length + 1))
    if (NEVER_DEPLOYED.test(basename(file)) || foldersUp(dirname(file)).some(isOfChart))
      return false
    if (basename(file).startsWith('kustomization.')) return /^helmChart/m.test(this.textOf(file))
    return !/\.ya?ml$/.test(file) || repository.peek(file).objects.length === 0
  }

  #isCode(file: string): boolean {
    const isRun = !basename(file).includes('.') && RUNS_CODE.test(this.textOf(file))
    return (CODE.test(file) || isRun) && !this.#isLanguage(file)
  }

  #isLanguage(file: string): boolean {
    const projects = (this.#projects ??= new Set(
      [...this.#repository.passedFiles]
        .filter((one) => PROJECT_OF_CODE.test(basename(one)))
        .map(dirname),
    ))
    return (
      LANGUAGE.test(basename(file)) ||
      (projects.size > 0 && CODE.test(file) && foldersUp(file).some((one) => projects.has(one)))
    )
  }
}

/** Its dependencies may have the name of a database too. A file that doesn't parse is searched whole. */
function scriptsOfPackage(text: string): string {
  try {
    return Object.values(recordAt(JSON.parse(text), 'scripts')).join('\n')
  } catch {
    return text
  }
}

/** The command that surveys manifests with a value for this variable. */
export function withVariable(name: string): string {
  return `kubectl kustomize FOLDER | ${name}=VALUE flux envsubst | ${RENDER}`
}
