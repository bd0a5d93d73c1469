import { dirname, extname } from 'node:path'
import type { Contents } from '../../discovery/survey/repository/read-repository.ts'
import { isSops } from '../../cluster/manifests/read/encrypted.ts'
import { isChart } from '../../cluster/manifests/read/helm.ts'
import type { Release } from '../../discovery/survey/repository/releases.ts'
import {
  fileOf,
  invalid,
  type LeftOut,
  type Source,
  type SourceObject,
  type Unapplied,
} from '../../cluster/manifests/repository/source.ts'
import { isKubernetesOwn, textsIn } from '../../cluster/manifests/without-nulls.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { tellOnce } from '../../runner/project/notices.ts'
import { cleanLine } from '../../base/std/text.ts'
import { discover } from '../../discovery/topology/discover.ts'
import { listOf } from '../../base/std/list-of.ts'
import { type Assessment, assessSubjects } from '../../discovery/survey/assess.ts'
import { aboutExport } from '../../discovery/survey/doubts.ts'
import type { ClusterView } from '../../discovery/topology/read-cluster.ts'
import { viewOfObjects } from '../../discovery/topology/view-of-objects.ts'
import { surveyCommandWith } from '../chart-advice.ts'
import { databaseIn, mayBeDatabase } from './known-charts.ts'
import { proofsOf, withDriver } from './proofs.ts'
import { evidentRisk, obstacleToRun, runOf } from './run-command.ts'
import { type SurveyedDatabase, type UnsetVariable, wasChecked } from './survey-result.ts'
import { LAB_VERSIONS } from '../../base/model/kubernetes-version.ts'
import { objectOf } from '../../discovery/topology/parts.ts'
import {
  assignSchemas,
  assignStrays,
  type DiscoveredSource,
  originOf,
  type SchemasByDatabase,
  type StraysByDatabase,
} from './schemas.ts'
import {
  isNarrow,
  karpenterPools,
  knownPools,
  mayLimitNodes,
} from '../../discovery/topology/known-pools.ts'
import { oldestVersionOf } from '../../discovery/topology/eksctl-pools.ts'
import type { KnownPool } from '../../discovery/topology/pool.ts'
import {
  defaultsInSchemas,
  hasFewZones,
  limitsVolumes,
  poolsAround,
  selectedPools,
  unappliedNodes,
  unappliedOf,
  unappliedVolumes,
  unseenObjects,
} from './unapplied.ts'
import { refuseMisspeltKind } from '../../cluster/manifests/read/misspelt-kind.ts'

export interface SurveyParts {
  readonly views: readonly ClusterView[]
  readonly databases: readonly SurveyedDatabase[]
  readonly proofs: Readonly<Record<string, string>>
  readonly leftOut: readonly LeftOut[]
  readonly variables: readonly UnsetVariable[]
  readonly mentions?: readonly string[]
}

type Choices = Readonly<Partial<Record<'namespace' | 'kubernetes', string | undefined>>>

/** A field that says how many servers there are. Every rule depends on it. */
const COUNT = /^spec\.(replicas|instances)$/

/** Surveys each source on its own, so that databases of one name in two overlays stay apart. */
export function surveyContents(
  { sources, releases, leftOut, schemas, unread: files }: Contents,
  given: Choices = {},
): SurveyParts {
  const objects = sources.flatMap((source) => source.objects)
  const choices = { ...given, kubernetes: given.kubernetes ?? oldestVersionOf(objects) }
  const pools = knownPools(objects)
  const found = sources.map((source) => discoverSource(source, pools, choices))
  const placed = found.flatMap(({ source, subjects, origins }) =>
    subjects.map((database) => ({
      database,
      paths: [source.name, fileOf(origins.get(objectOf(database.parts[0])) ?? source.name)],
    })),
  )
  const assigned = assignSchemas(schemas, found, placed)
  const strays = assignStrays(found, placed)
  const beyond = {
    schemas: assigned.schemas,
    strays,
    pools,
    files,
    // The volumes in the snapshot of a cluster are in use, so no manifest gets them.
    volumes: found.flatMap(({ source, view }) =>
      source.objects.filter(
        (one) =>
          limitsVolumes(one) && (view.isPlanned === true || one.object.kind !== 'PersistentVolume'),
      ),
    ),
    definers: [
      ...objects.filter(mayLimitNodes).map(({ origin }) => origin),
      ...files.definersOfNodes(),
      ...found.flatMap(({ source, view }) => (hasFewZones(view) ? source.name : [])),
    ],
  }
  const all = [
    ...found.map((one) => surveySource(one, beyond, choices)),
    ...releases.map((release) => surveyRelease(release, choices.namespace)),
  ]
  const databases = all.flatMap((one) => one.databases ?? [])
  return {
    views: all.flatMap((one) => one.views ?? []),
    databases: distinct(databases.map(withoutOwnSource)).toSorted(
      (a, b) => a.namespace.localeCompare(b.namespace) || a.name.localeCompare(b.name),
    ),
    proofs: Object.fromEntries(all.flatMap((one) => Object.entries(one.proofs ?? {}))),
    leftOut: distinct([
      ...leftOut,
      ...assigned.leftOut,
      ...all.flatMap((one) => one.leftOut ?? []),
    ]),
    variables: distinct(all.flatMap((one) => one.variables ?? [])),
    mentions: databases.some(wasChecked) ? [] : files.mentioningDatabases(),
  }
}

/** A file beside two alternative files is part of both, but its database is listed once. */
function withoutOwnSource(one: SurveyedDatabase): SurveyedDatabase {
  const [file, source] = [fileOf(one.origin ?? ''), one.source ?? '']
  const isBeside = file !== source && extname(source) !== '' && dirname(file) === dirname(source)
  return isBeside ? { ...one, source: dirname(file) } : one
}

function distinct<T>(items: readonly T[]): T[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()]
}

function discoverSource(
  source: Source,
  all: readonly KnownPool[],
  { namespace, kubernetes }: Choices,
): DiscoveredSource {
  const leftOut: LeftOut[] = []
  const { agreed: pools, disputed } = poolsAround(source, all)
  const valid = viewOfValid(source, { namespace, pools, plansAnyKind: true }, leftOut)
  return { ...valid, source, leftOut, disputed, subjects: discover({ ...valid.view, kubernetes }) }
}

/** What the rest of the repository has for the databases of a source. */
interface Beyond {
  readonly schemas: SchemasByDatabase
  readonly strays: StraysByDatabase
  readonly pools: readonly KnownPool[]
  readonly files: Contents['unread']
  /** See `limitsVolumes`. */
  readonly volumes: readonly SourceObject[]
  /** See `unappliedNodes`. */
  readonly definers: readonly string[]
}

function surveySource(
  { source, view, origins, leftOut, refused, disputed, ...found }: DiscoveredSource,
  { schemas, strays, pools, files, volumes, definers }: Beyond,
  { namespace, kubernetes }: Choices,
): Partial<SurveyParts> {
  const subjects = found.subjects.map((one) => ({
    ...one,
    schemas: schemas.get(one),
    strayScripts: strays.get(one),
  }))
  const testable = withDriver(subjects)
  const byName = Map.groupBy(source.objects, ({ object }) => object.metadata.name)
  const variables: UnsetVariable[] = []
  const version = LAB_VERSIONS.some((one) => one === kubernetes)
    ? ` --kubernetes ${kubernetes}`
    : ''
  const obstacles = new Map<string, string | undefined>()
  // What was not read counts as absent here, as it does for every rule. So it can't take a risk away.
  // That includes custom resources, such as eksctl's file or a ServiceMonitor.
  const wasRead = ({ object, origin }: SourceObject): boolean =>
    isKubernetesOwn(object.apiVersion) &&
    !isSops(object) &&
    !refused.some((one) => one.origin === origin && one.object.kind === object.kind)
  const databases = assessSubjects(
    subjects,
    (notice) => tellOnce(cleanLine(notice)),
    (one) =>
      view.isPlanned && !source.isGuess
        ? evidentRisk(one, () => runOf(source, one, subjects).objects.filter(wasRead))
        : undefined,
    (one) => {
      const objects = objectsOf(one.outlook, byName)
      const lackOfNodes = aboutExport(one)
      const ofManifests = (): Unapplied[] => [
        ...files.about(one, source, objects),
        ...unseenObjects(source, one),
        ...(lackOfNodes === undefined ? [] : [{ reason: lackOfNodes }]),
        ...unappliedNodes(one, { pools, disputed }, definers),
        ...unappliedVolumes(source, one, objects, volumes),
      ]
      return [
        ...unappliedOf(source, leftOut, objects),
        ...defaultsInSchemas(one).flatMap((variable) => files.setterOf(variable) ?? []),
        // A snapshot of a cluster shows what came of all that.
        ...(view.isPlanned ? ofManifests() : []),
      ]
    },
  )
    .filter((one) => one.namespace === (namespace ?? one.namespace))
    .map((assessed): SurveyedDatabase => {
      const objects = objectsOf(assessed, byName)
      const origin =
        origins.get(`${assessed.kind}/${assessed.namespace}/${assessed.parts[0]}`) ??
        objects[0]?.origin
      const own = objects.flatMap((one) =>
        (one.variables ?? []).map((variable) => ({ ...variable, origin: one.origin })),
      )
      variables.push(...own)
      const count = own.find(({ field, assumed }) => assumed === null && COUNT.test(field))
      if (count) {
        const reason = `${count.origin}: ${count.field} is the variable \${${count.name}}, which has no value.`
        leftOut.push({ kind: 'unresolved', path: fileOf(count.origin), reason, hint: SUBSTITUTE })
      }
      const place = { source: source.name, ...(origin !== undefined && { origin }) }
      if (source.isGuess || count) {
        const why = count
          ? `The number of its servers is the variable \${${count.name}}, which has no value.`
          : source.unapplied?.[0]?.reason
        return { ...unread(assessed, why ?? ''), ...place }
      }
      const risky = new Set(assessed.risks.map(({ object }) => object))
      const hasDriver = testable.has(`${assessed.namespace}/${assessed.name}`)
      const subject = subjects.find(
        (one) => one.namespace === assessed.namespace && one.name === assessed.name,
      )
      const input =
        view.isPlanned && hasDriver && subject
          ? runOf(source, subject, subjects, origin, subject.strayScripts)
          : undefined
      const hasVariables =
        own.some(({ assumed }) => assumed !== null) && source.command === undefined
      const deployed = new Set(karpenterPools(input?.objects ?? []).map(({ name }) => name))
      const pool =
        subject &&
        selectedPools(subject, pools).find((one) => isNarrow(one) && !deployed.has(one.name))
      const noCommand =
        source.noCommand ??
        (hasVariables ? HAS_VARIABLES : undefined) ??
        (pool &&
          `The pool ${pool.name} of ${pool.origin} limits the zones. ${pool.cluster ? 'The lab has three.' : 'Give a run that pool too, with another -f.'}`)
      const run = noCommand === undefined ? input?.command : undefined
      if (input && run !== undefined && !obstacles.has(run))
        obstacles.set(run, obstacleToRun(input.objects))
      const obstacle = obstacles.get(run ?? '') ?? input?.lack
      const { args = [] } = source
      const isInChart = risky.size > 0 && args[0] !== undefined && isChart(args[0])
      return {
        ...assessed,
        ...place,
        origins: Object.fromEntries(
          [...risky].flatMap((object) => {
            const stray = subject?.strayScripts?.find((one) => one.object === object)
            const at = origins.get(object) ?? (stray && originOf(stray))
            return at === undefined ? [] : [[object, at]]
          }),
        ),
        ...(subject?.members[0] && { hasDriver }),
        ...(run !== undefined && { run: run + version }),
        ...(obstacle !== undefined && { obstacle }),
        ...(input && noCommand !== undefined && { noCommand }),
        // The chart alone would be cleared of a risk that comes from its nodes.
        ...(isInChart && !pool && { recheck: surveyCommandWith(args) + version }),
      }
    })
  return { views: [view], databases, proofs: proofsOf(subjects, view, {}), leftOut, variables }
}

const HAS_VARIABLES =
  'A run fills in no variables. Pipe the manifests through flux envsubst into npx zonefall run -f -.'
const SUBSTITUTE =
  'Give it a default, as in ${NAME:=3}, or pipe the manifests through flux envsubst.'

/** An object with a field of the wrong type is left out, so that it doesn't hide the others. */
function viewOfValid(
  source: Source,
  assumptions: Parameters<typeof viewOfObjects>[1],
  leftOut: LeftOut[],
): Pick<DiscoveredSource, 'view' | 'origins' | 'refused'> {
  const attempt = (
    objects: readonly SourceObject[],
  ): ReturnType<typeof viewOfObjects> | PreflightError => {
    try {
      for (const one of objects) refuseMisspeltKind(one)
      return viewOfObjects(objects, assumptions)
    } catch (error) {
      if (error instanceof PreflightError) return error
      throw error
    }
  }
  const whole = attempt(source.objects)
  if (!(whole instanceof PreflightError)) return { ...whole, refused: [] }
  const refused = source.objects.filter((one) => {
    const error = attempt([one])
    if (!(error instanceof PreflightError)) return false
    const hasVariable = one.variables?.some(({ assumed }) => assumed === null)
    const path = fileOf(one.origin)
    if (!source.isGuess)
      leftOut.push({
        ...invalid(path, error),
        ...(hasVariable && { hint: `It has a variable without a value. ${SUBSTITUTE}` }),
      })
    return true
  })
  const valid = source.objects.filter((one) => !refused.includes(one))
  return { ...viewOfObjects(valid, assumptions), refused }
}

/** The workloads of a database, and the ConfigMaps that they name. */
function objectsOf(
  { namespace, parts }: Pick<Assessment, 'namespace' | 'parts'>,
  byName: ReadonlyMap<string, readonly SourceObject[]>,
): SourceObject[] {
  const named = (names: readonly string[]): SourceObject[] =>
    [...new Set(names)]
      .flatMap((name) => byName.get(name) ?? [])
      .filter(({ object }) => (object.metadata.namespace || namespace) === namespace)
  const workloads = named(parts).filter(mayBeDatabase)
  const maps = named(workloads.flatMap(({ object }) => textsIn(object)))
  return [...workloads, ...maps.filter(({ object }) => object.kind === 'ConfigMap')]
}

/** A database of which only the name is known. */
function unread(
  { namespace, name, kind, system }: Pick<Assessment, 'namespace' | 'name' | 'kind' | 'system'>,
  doubt: string,
): SurveyedDatabase {
  // A survey knows nothing about the pods of an operator's object, and so it is here.
  const object = {
    apiVersion: 'zonefall.io/v1',
    kind: 'StatefulSet',
    metadata: { namespace, name },
  }
  const [blank] = assessSubjects(discover(viewOfObjects([{ object, origin: '' }]).view))
  if (!blank) throw new Error(`${namespace}/${name} did not count as a database.`)
  return {
    ...blank,
    kind,
    system,
    result: 'cant-tell',
    reason: doubt,
    doubt,
    risks: [],
    isUnread: true,
  }
}

function surveyRelease(release: Release, only: string | undefined): Partial<SurveyParts> {
  const {
    kind,
    name,
    namespace = only ?? 'default',
    chart,
    origin,
    source,
    command,
    lacks,
    unreadAccepted,
  } = release
  if (namespace !== (only ?? namespace)) return {}
  const system = databaseIn(release)
  const render = `${command} | npx zonefall survey -f -`
  if (system === undefined) {
    const reason = `${origin}: ${kind} ${name} installs ${chart}, which is not known as a database.`
    return { leftOut: [{ kind: 'release', path: fileOf(origin), reason, hint: render, chart }] }
  }
  const more = lacks.length > 0 ? ` The command that renders it lacks ${listOf(lacks)}.` : ''
  const doubt = `It comes from the chart ${chart}, which was not rendered.${more}`
  return {
    databases: [
      {
        ...unread({ namespace, name, kind, system }, doubt),
        source,
        origin,
        render,
        ...(unreadAccepted !== undefined && { unreadAccepted }),
      },
    ],
  }
}
