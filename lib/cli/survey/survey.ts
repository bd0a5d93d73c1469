import { statSync } from 'node:fs'
import { dirname } from 'node:path'
import { PreflightError } from '../../base/model/errors.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import type { ClusterView } from '../../discovery/topology/read-cluster.ts'
import { redactData } from '../../base/std/redact.ts'
import { cleanLine } from '../../base/std/text.ts'
import { tellOnce } from '../../runner/project/notices.ts'
import { type FileFlags, namedAndInvalid, readFiles } from './files.ts'
import { checkGate, type GateFlags, mentionsText, refusalOf } from './gate.ts'
import { surveyJunit, writeReport } from './reports.ts'
import { surveySarif } from './sarif.ts'
import type { ClusterFlags } from './survey-cluster.ts'
import { type SurveyParts, surveyContents } from './survey-files.ts'
import { surveyText } from './text.ts'
import type { Survey } from './survey-result.ts'

interface SurveyFlags extends FileFlags, ClusterFlags, GateFlags {
  readonly kubernetes?: string
  readonly junit?: string
  readonly sarif?: string
  readonly sarifLocation?: string
  readonly verbose?: boolean
  readonly json?: boolean
}

/** Kubernetes' client takes longer to load than a survey of files takes. */
const loadClusterCode = (): Promise<typeof import('./survey-cluster.ts')> =>
  import('./survey-cluster.ts')

/** Carries out `zonefall survey`. */
export async function showSurvey(flags: SurveyFlags): Promise<void> {
  const { failOn, junit, sarif, sarifLocation: location } = flags
  if (location !== undefined) checkSarifLocation(location, sarif)
  const survey = await makeSurvey(flags)
  console.log(flags.json ? JSON.stringify(survey, null, 2) : surveyText(survey, flags))
  if (junit !== undefined) await writeReport(junit, surveyJunit(survey, failOn))
  if (sarif !== undefined)
    await writeReport(sarif, surveySarif(survey, { location, warn: tellOnce }))
  const { notListed, context } = survey
  if (notListed.length > 0) throw (await loadClusterCode()).missingRight(context ?? '', notListed)
  const { exitCode, lines } = checkGate(survey, flags)
  for (const line of lines) console.error(cleanLine(line))
  if (exitCode !== 0) process.exitCode = exitCode
}

/**
 * Surveys a cluster or files. The result has no secrets, so no report that is made from it has any.
 *
 * @throws PreflightError if no file could be read, and for a cluster that can't be reached, or whose
 *   StatefulSets or pods may not be listed
 */
export async function makeSurvey(flags: SurveyFlags): Promise<Survey> {
  const { file: files = [], context = null, namespace } = flags
  const notices = new Set<string>()
  const {
    views,
    databases,
    proofs,
    leftOut,
    variables,
    mentions = [],
  } = files.length > 0
    ? await surveyFiles(flags, (notice) => notices.add(notice))
    : await (await loadClusterCode()).surveyCluster(flags)
  const folders = new Set(databases.map(({ origin = '' }) => dirname(origin)))
  const isWanted = (notice: string): boolean =>
    flags.verbose === true || folders.has(dirname(notice.split(/:\d+: /)[0] ?? ''))
  for (const notice of notices) if (isWanted(notice)) tellOnce(notice)
  return redactData({
    version: 2,
    context,
    files,
    isPlanned: views.every(({ isPlanned }) => isPlanned),
    namespace: namespace ?? null,
    nodesByZone: nodesByZone(views),
    notListed: views.flatMap(({ forbidden }) => forbidden),
    notRead: views.flatMap(({ unread }) => unread ?? []),
    databases,
    proofs,
    origins: Object.fromEntries(
      databases.toReversed().flatMap(({ origins }) => Object.entries(origins ?? {})),
    ),
    leftOut,
    variables,
    mentions,
    notices: [...notices].filter((notice) => !isWanted(notice)),
  })
}

async function surveyFiles(
  flags: SurveyFlags,
  tell: (notice: string) => void,
): Promise<SurveyParts> {
  const survey = surveyContents(await readFiles(flags, tell), flags)
  const [invalid] = namedAndInvalid(survey.leftOut, flags.file ?? [])
  if (invalid && survey.databases.length === 0) {
    const hint = invalid.hint ?? mentionsText(survey.mentions ?? []).trim()
    throw refusalOf({ ...invalid, ...(hint && { hint }) })
  }
  const encrypted = survey.leftOut.find(({ kind }) => kind === 'encrypted')
  if (encrypted && survey.views.length + survey.databases.length === 0) throw refusalOf(encrypted)
  return survey
}

function nodesByZone(views: readonly ClusterView[]): Record<string, number> {
  const zones = views.flatMap(({ nodes }) =>
    nodes.flatMap(({ metadata }) => metadata?.labels?.[ZONE_LABEL] || []),
  )
  const byZone = Map.groupBy(
    zones.toSorted((a, b) => a.localeCompare(b)),
    (zone) => zone,
  )
  return Object.fromEntries(Array.from(byZone, ([zone, all]) => [zone, all.length]))
}

function checkSarifLocation(location: string, sarif: string | undefined): void {
  if (sarif === undefined) throw new PreflightError('--sarif-location needs --sarif.')
  if (statSync(location, { throwIfNoEntry: false })?.isFile()) return
  throw new PreflightError(`--sarif-location: ${location} is not a file.`, {
    hint: "Name a file of your repository, such as the chart's values or the workflow.",
  })
}
