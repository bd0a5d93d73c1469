import { statSync } from 'node:fs'
import { Cluster } from '../../cluster/kube/client/cluster.ts'
import { contextsHint } from '../../cluster/kube/client/kubeconfig.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { discover } from '../../discovery/topology/discover.ts'
import { assessSubjects } from '../../discovery/survey/assess.ts'
import { type ClusterView, readCluster } from '../../discovery/topology/read-cluster.ts'
import { readDetails } from '../../discovery/topology/read-details.ts'
import { redactData } from '../../base/std/redact.ts'
import { cleanLine } from '../../base/std/text.ts'
import { reachCluster, zonesOf } from '../../cluster/targets/describe.ts'
import { defaultKubeconfig, needContext } from '../../cluster/targets/kubeconfig.ts'
import { tellOnce } from '../../runner/project/notices.ts'
import { type FileFlags, namedAndInvalid, readFiles } from './files.ts'
import { checkGate, type GateFlags, refusalOf } from './gate.ts'
import { copyCommand, proofsOf, withDriver } from './proofs.ts'
import { surveyJunit, writeReport } from './reports.ts'
import { surveySarif } from './sarif.ts'
import { type SurveyParts, surveyContents } from './survey-files.ts'
import { surveyText } from './text.ts'
import type { Survey } from './survey-result.ts'

interface SurveyFlags extends FileFlags, GateFlags {
  readonly context?: string
  readonly kubeconfig?: string
  readonly junit?: string
  readonly sarif?: string
  readonly sarifLocation?: string
  readonly verbose?: boolean
  readonly json?: boolean
}

/** The facts that are unknown without the right to list a kind; completes "so … is unknown". */
const TOLD_BY: Readonly<Record<string, string>> = {
  nodes: 'which zones there are, and whether pods have another node to go to',
  persistentvolumes: 'which pods are tied to a zone by their volumes',
  poddisruptionbudgets: 'what blocks a drain',
}

const ROLE =
  'kubectl create clusterrole zonefall-survey --verb=list ' +
  '--resource=nodes,persistentvolumes,pods,statefulsets.apps,poddisruptionbudgets.policy'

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
  if (notListed.length > 0) throw missingRight(context ?? '', notListed)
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
  const { views, databases, proofs, leftOut, variables } =
    files.length > 0 ? await surveyFiles(flags) : await surveyCluster(flags)
  if (flags.failOn && namespace !== undefined && databases.length === 0)
    refuseEmpty(views, namespace)
  return redactData({
    version: 2,
    context,
    files,
    isPlanned: views.every(({ isPlanned }) => isPlanned),
    namespace: namespace ?? null,
    nodesByZone: Object.fromEntries(
      zonesOf(views.flatMap(({ nodes }) => nodes)).map(({ name, nodes }) => [name, nodes.length]),
    ),
    notListed: views.flatMap(({ forbidden }) => forbidden),
    notRead: views.flatMap(({ unread }) => unread ?? []),
    databases,
    proofs,
    origins: Object.fromEntries(
      databases.toReversed().flatMap(({ origins }) => Object.entries(origins ?? {})),
    ),
    leftOut,
    variables,
  })
}

async function surveyFiles(flags: SurveyFlags): Promise<SurveyParts> {
  const survey = surveyContents(await readFiles(flags), flags.namespace)
  const [invalid] = namedAndInvalid(survey.leftOut, flags.file ?? [])
  if (invalid && survey.databases.length === 0) throw refusalOf(invalid)
  const encrypted = survey.leftOut.find(({ kind }) => kind === 'encrypted')
  if (encrypted && survey.views.length + survey.databases.length === 0) throw refusalOf(encrypted)
  return survey
}

async function surveyCluster(flags: SurveyFlags): Promise<SurveyParts> {
  const view = await viewOfCluster(flags)
  const subjects = discover(view)
  const testable = withDriver(subjects)
  const databases = assessSubjects(subjects, (notice) => tellOnce(cleanLine(notice)))
    .filter(({ namespace }) => namespace === (flags.namespace ?? namespace))
    .map((one) =>
      one.replicas > 0
        ? Object.assign(
            one,
            testable.has(`${one.namespace}/${one.name}`)
              ? { hasDriver: true, copy: copyCommand(one, flags) }
              : { hasDriver: false },
          )
        : one,
    )
  const proofs = proofsOf(subjects, view, flags)
  return { views: [view], databases, proofs, leftOut: [], variables: [] }
}

function checkSarifLocation(location: string, sarif: string | undefined): void {
  if (sarif === undefined) throw new PreflightError('--sarif-location needs --sarif.')
  if (statSync(location, { throwIfNoEntry: false })?.isFile()) return
  throw new PreflightError(`--sarif-location: ${location} is not a file.`, {
    hint: "Name a file of your repository, such as the chart's values or the workflow.",
  })
}

/** A misspelled namespace must not pass the gate. */
function refuseEmpty(views: readonly ClusterView[], namespace: string): void {
  const objects = views.flatMap(({ pods, sets, opaque = [] }) => [...pods, ...sets, ...opaque])
  if (objects.some(({ metadata }) => metadata?.namespace === namespace)) return
  throw new PreflightError(
    `Namespace ${namespace} has no pods, so --fail-on would check nothing.`,
    {
      hint: 'Check the spelling of --namespace, or omit it.',
    },
  )
}

async function viewOfCluster({ namespace, ...flags }: SurveyFlags): Promise<ClusterView> {
  if (flags.context === undefined) {
    throw new PreflightError("required option '--context <name>' or '-f <path>' not specified", {
      hint: `${await contextsHint(flags.kubeconfig ?? defaultKubeconfig())} Name a cluster, or manifests: npx zonefall survey -f ./my-db`,
    })
  }
  const { kubeconfig, context } = needContext(flags)
  const cluster = await Cluster.connect({ kubeconfig, context })
  const server = cluster.kubeconfig.getCurrentCluster()?.server ?? '?'
  const view = await reachCluster(server, context, () => readCluster(cluster, namespace))
  const needed = view.forbidden.filter((kind) => TOLD_BY[kind] === undefined)
  if (needed.length > 0) throw missingRight(context, needed)
  return reachCluster(server, context, () => readDetails(cluster, view, namespace))
}

function missingRight(context: string, kinds: readonly string[]): PreflightError {
  const unknown = kinds.flatMap((kind) => TOLD_BY[kind] ?? [])
  const so = unknown.length === 0 ? '' : `, so it is unknown ${unknown.join('; and ')}`
  return new PreflightError(
    `The user of context ${context} may not list ${kinds.join(' and ')}${so}.`,
    { hint: `This role has all rights that a survey needs: ${ROLE}` },
  )
}
