import { Command } from 'commander'
import { Cluster } from '../kube/cluster.ts'
import { PreflightError } from '../model/errors.ts'
import { assessCluster } from '../probes/survey/assess.ts'
import type { Outlook } from '../probes/survey/judge.ts'
import { readCluster } from '../probes/survey/read-cluster.ts'
import { reachCluster, zonesOf } from '../targets/describe.ts'
import { needContext } from '../targets/kubeconfig.ts'
import { namespaceName } from './options.ts'
import { surveyText } from './survey-text.ts'

interface SurveyFlags {
  readonly context: string
  readonly kubeconfig?: string
  readonly namespace?: string
  readonly json?: boolean
}

/** How well a cluster's databases survive the loss of a zone. `survey --json` prints it. */
export interface Survey {
  /** Rises when a field is removed or gets another meaning. */
  readonly version: 2
  readonly context: string
  /** Null: all namespaces. */
  readonly namespace: string | null
  /** How many nodes are in each zone. */
  readonly nodesByZone: Readonly<Record<string, number>>
  /** Kinds that the user may not list; facts from them are missing. */
  readonly notListed: readonly string[]
  readonly databases: readonly Outlook[]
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

/** `zonefall survey`. */
export function surveyCommand(): Command {
  return new Command('survey')
    .description(
      'tell which databases of a cluster would not survive the loss of a zone; only reads, ' +
        'so it needs no consent and works on production, too',
    )
    .requiredOption('--context <name>', 'context in the kubeconfig')
    .option('--kubeconfig <path>', 'default: KUBECONFIG, then ~/.kube/config')
    .option(
      '--namespace <name>',
      'look only at this one; the pods of others then count for nothing on the nodes',
      namespaceName,
    )
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
It lists nodes, pods, StatefulSets, PersistentVolumes and PodDisruptionBudgets, and makes no other call.

Example:
  npx zonefall survey --context production`,
    )
    .action(async (flags: SurveyFlags) => {
      const survey = await makeSurvey(flags)
      console.log(flags.json ? JSON.stringify(survey, null, 2) : surveyText(survey))
      const { notListed, context } = survey
      if (notListed.length > 0) throw missingRight(context, notListed)
    })
}

/**
 * Surveys a cluster.
 *
 * @throws PreflightError when it can't be reached, or its StatefulSets or pods may not be listed
 */
async function makeSurvey({ namespace, ...flags }: SurveyFlags): Promise<Survey> {
  const { kubeconfig, context } = needContext(flags)
  const cluster = await Cluster.connect({ kubeconfig, context })
  const server = cluster.kubeconfig.getCurrentCluster()?.server ?? '?'
  const view = await reachCluster(server, context, () => readCluster(cluster, namespace))
  const needed = view.forbidden.filter((kind) => TOLD_BY[kind] === undefined)
  if (needed.length > 0) throw missingRight(context, needed)
  return {
    version: 2,
    context,
    namespace: namespace ?? null,
    nodesByZone: Object.fromEntries(
      zonesOf(view.nodes).map(({ name, nodes }) => [name, nodes.length]),
    ),
    notListed: view.forbidden,
    databases: assessCluster(view),
  }
}

function missingRight(context: string, kinds: readonly string[]): PreflightError {
  const unknown = kinds.flatMap((kind) => TOLD_BY[kind] ?? [])
  const so = unknown.length === 0 ? '' : `, so it is unknown ${unknown.join('; and ')}`
  return new PreflightError(
    `The user of context ${context} may not list ${kinds.join(' and ')}${so}.`,
    { hint: `This role has all rights that a survey needs: ${ROLE}` },
  )
}
