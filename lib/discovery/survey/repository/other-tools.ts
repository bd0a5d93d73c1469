/** The files of tools that a survey doesn't read. They are only searched as text, for what they may change. */
import { basename, dirname, join } from 'node:path'
import { shellWord } from '../../../base/std/shell-word.ts'
import { TEMPLATE_FILE } from '../../../cluster/manifests/repository/read-file.ts'
import { readText } from '../../../cluster/manifests/repository/read-text.ts'
import {
  foldersUp,
  isWithin,
  type Repository,
} from '../../../cluster/manifests/repository/repository.ts'
import {
  fileOf,
  type Unapplied,
  type Variable,
} from '../../../cluster/manifests/repository/source.ts'

/** Languages that describe infrastructure. */
const LANGUAGE = /\.(tf|tofu|tfvars|hcl|jsonnet|libsonnet|cue|dhall|pkl|bicep)(\.json)?$|^Tiltfile$/
/** Code does so in a folder with such a file. */
const CODE = /\.([cm]?[jt]s|py|go|cs|java)$/
const PROJECT_OF_CODE = /^(Pulumi\.ya?ml|cdk8s\.yaml|cdktf\.json)$/
/** Scripts, pipelines and settings. */
const SCRIPT =
  /\.(ya?ml|sh|bash|ps1|mk|env|envrc|properties|toml|groovy|gotmpl)$|^\.env|^(make|just|jenkins)file$/i

/** What installs a chart. Linting, packaging and testing one don't. */
const INSTALLS =
  /\bhelm\b.*\b(install|upgrade)\b|\bhelm template\b.*\|.*\b(apply|create)\b|\bhelm_(release|resource|template)\b|\bhelm(Charts|file)\b|\bhelm(\.v\d|\.template|\()|\b(chart(_ref|Path)|localChart)\b|^releases:/m
/** These lines change what a cluster has, without the manifests. */
const CHANGES = /\bkubectl\b.*\b(scale|patch)\b|\bkustomize edit set replicas\b/
const ONLY_CHECKS =
  /\bhelm +((lint|unittest|package|push|test|dep|dependency)\b[^\n&;]*|[^\n&;]*--dry-run(?![^\n]*\|)[^\n&;]*)/g
/** They have names such as `values-prod.yaml`. */
const MORE_VALUES = /values.*\.ya?ml$/i
/** A chart has these folders for its own tests, and for its readers. */
const NOT_DEPLOYED = /^(values\.yaml$|(ci|templates|charts|crds|tests?|examples?)\/)/
const RENDER = '| npx zonefall survey -f -'

export class OtherTools {
  readonly #repository: Repository
  #texts: ReadonlyMap<string, string> | undefined
  #projects: ReadonlySet<string> | undefined
  readonly #setters = new Map<string, { path: string; value: string }[]>()

  constructor(repository: Repository) {
    this.#repository = repository
  }

  /**
   * Leaves out the files that may deploy a known database, unless they are told in another way.
   *
   * @param charts helm has read their files
   */
  nameUnread(
    mentionIn: (text: string) => string | undefined,
    charts: readonly string[],
    releases: readonly { readonly origin: string }[],
  ): void {
    const repository = this.#repository
    const told = new Set([
      ...repository.leftOut.map(({ path }) => path),
      ...releases.map(({ origin }) => fileOf(origin)),
    ])
    for (const [file, text] of this.#all()) {
      const isLanguage = this.#isLanguage(file) || TEMPLATE_FILE.test(file)
      const title = mentionIn(isLanguage ? text : installingLines(text))
      const path = title && repository.nameOf(file)
      if (
        !path ||
        told.has(path) ||
        this.#isManifest(file) ||
        charts.some((one) => isWithin(file, one))
      )
        continue
      const hint = `Render what it deploys, and pipe that into npx zonefall survey -f -. If that is no database, add --exclude ${shellWord(path)}.`
      repository.leaveOut({
        kind: 'external',
        path,
        reason: `${path} mentions ${title}, and was not read.`,
        hint,
      })
    }
  }

  /**
   * The files that install a chart of the repository by themselves, perhaps with other values.
   *
   * @param isInstalled set if the survey has seen what installs it. Otherwise any word of helm near its name counts
   */
  installersOf(chart: string, isInstalled: boolean): Unapplied[] {
    const named = new RegExp(String.raw`(?<![\w-])${RegExp.escape(basename(chart))}(?![\w-])`)
    const name = this.#repository.nameOf(chart)
    return [...this.#all()]
      .filter(([file, text]) => {
        const isNear = dirname(file) === chart || (named.test(text) && !this.#isInChart(file))
        if (!isNear || /^(Chart|values)\.yaml$/.test(basename(file)) || MORE_VALUES.test(file))
          return false
        const mayInstall =
          INSTALLS.test(text) || (!isInstalled && /\bhelm|\bchart *[:=]/i.test(text))
        return mayInstall && !this.#isManifest(file)
      })
      .map(([file]) => {
        const path = this.#repository.nameOf(file)
        const reason = `${path} may install the chart ${name}, with values that were not applied.`
        return { path, reason, command: commandFor(path, name) }
      })
  }

  /** The files that may have values for a chart: by their name inside it, and elsewhere by their keys. */
  valuesFor(chart: string): Unapplied[] {
    const name = this.#repository.nameOf(chart)
    const keys = new Set(keysIn(codeOf(join(chart, 'values.yaml'))))
    const hasItsKeys = (text: string): boolean => {
      const own = keysIn(text)
      return 2 * own.filter((key) => keys.has(key)).length > own.length
    }
    const inside = this.#repository.walk(chart).filter((file) => {
      const path = file.slice(chart.length + 1)
      return !NOT_DEPLOYED.test(path) && (MORE_VALUES.test(path) || hasItsKeys(codeOf(file)))
    })
    const outside = [...this.#all()]
      .filter(([file, text]) => /\.ya?ml$/.test(file) && hasItsKeys(text))
      .filter(([file]) => !this.#isInChart(file) && !this.#isManifest(file))
    return [...inside, ...outside.map(([file]) => file)].map((file) => {
      const path = this.#repository.nameOf(file)
      const command = `npx zonefall survey -f ${shellWord(name)} --values ${shellWord(path)}`
      return {
        path,
        reason: `The chart was rendered with its own values, and not with ${path}.`,
        command,
      }
    })
  }

  /** The first file that gives a variable another value than its default. */
  setterOf({ name, assumed }: Variable): Unapplied | undefined {
    const setter = this.#settersOf(name).find(({ value }) => value !== assumed)
    if (!setter) return undefined
    const reason = `The survey used the default of \${${name}}, but ${setter.path} sets that variable.`
    return { path: setter.path, reason, command: withVariable(name) }
  }

  #settersOf(name: string): { path: string; value: string }[] {
    const assignment = new RegExp(
      String.raw`(?<![\w$]|\$\{)${name}["']?[ \t]*(?:[:?]?=|:|\n\s*value:)[ \t]*["']?([^\s"',}]*)`,
      'g',
    )
    const found =
      this.#setters.get(name) ??
      [...this.#all()].flatMap(([file, text]) =>
        text.includes(name)
          ? Array.from(text.matchAll(assignment), ([, value = '']) => ({
              path: this.#repository.nameOf(file),
              value,
            }))
          : [],
      )
    this.#setters.set(name, found)
    // A container's variable that passes the value on doesn't set it.
    return found.filter(({ value }) => !value.startsWith(`\${${name}`))
  }

  #isInChart(file: string): boolean {
    return foldersUp(dirname(file)).some((one) =>
      this.#repository.passedFiles.has(join(one, 'Chart.yaml')),
    )
  }

  #isManifest(file: string): boolean {
    return /\.ya?ml$/.test(file) && this.#repository.peek(file).objects.length > 0
  }

  #isLanguage(file: string): boolean {
    this.#projects ??= new Set(
      [...this.#repository.passedFiles]
        .filter((one) => PROJECT_OF_CODE.test(basename(one)))
        .map(dirname),
    )
    const projects = this.#projects
    return (
      LANGUAGE.test(basename(file)) ||
      (projects.size > 0 && CODE.test(file) && foldersUp(file).some((one) => projects.has(one)))
    )
  }

  #all(): ReadonlyMap<string, string> {
    return (this.#texts ??= new Map(
      [...this.#repository.passedFiles]
        .filter(
          (file) =>
            SCRIPT.test(basename(file)) || TEMPLATE_FILE.test(file) || this.#isLanguage(file),
        )
        .toSorted()
        .map((file) => [file, codeOf(file)]),
    ))
  }
}

/** The command that surveys manifests with a value for this variable. */
export function withVariable(name: string): string {
  return `kubectl kustomize FOLDER | ${name}=VALUE flux envsubst ${RENDER}`
}

/** Without the lines that are comments. */
function codeOf(file: string): string {
  try {
    return readText(file)
      .text.replaceAll(/^[ \t]*(#|\/\/).*|\\\r?\n/gm, '')
      .replaceAll(ONLY_CHECKS, '')
  } catch {
    return ''
  }
}

/** The keys at the top of a YAML file. */
function keysIn(text: string): string[] {
  return Array.from(text.matchAll(/^["']?([\w-]+)["']?:/gm), ([, key = '']) => key)
}

function installingLines(text: string): string {
  if (!INSTALLS.test(text) && !CHANGES.test(text)) return ''
  return text
    .split('\n')
    .filter((line) => INSTALLS.test(line) || CHANGES.test(line))
    .join('\n')
}

function commandFor(installer: string, chart: string): string {
  if (installer.includes('helmfile'))
    return `helmfile --file ${shellWord(installer)} template ${RENDER}`
  if (basename(installer).startsWith('kustomization.'))
    return `kubectl kustomize --enable-helm ${shellWord(dirname(installer))} ${RENDER}`
  return `npx zonefall survey -f ${shellWord(chart)} --values FILE`
}
