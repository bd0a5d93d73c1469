import { existsSync } from 'node:fs'
import { fitsIntoRole, rolesTemplate } from '../../cluster/aws/roles-template.ts'
import { CONFIG_FILE } from '../../runner/config/load-settings.ts'
import { configTemplate } from '../../runner/config/template.ts'
import { existingManifest } from '../../runner/preflight/rights/access-manifest.ts'
import { type ConsentAdvice, consentManifest } from '../../runner/preflight/consent.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import { explainApiError } from '../../cluster/kube/client/cluster.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { type ExistingDatabase, POWER_CUT_WARNING } from '../../base/model/existing-database.ts'
import { declarationOf, FAULT_NAMES } from '../../base/model/built-in-faults.ts'
import { ownFile } from '../../base/std/installation.ts'
import { askCluster, type ClusterChoice, type FoundCluster } from './cluster.ts'
import { findForInit } from './existing.ts'
import { type AccountSetup, policyFor } from './policy.ts'
import {
  compilerFiles,
  EXAMPLE_FILE,
  exampleFiles,
  hasDatabase,
  shortConfig,
  TSCONFIG_FILE,
  vitestAdvice,
  vitestFiles,
  WORKFLOW_FILE,
  workflowFiles,
} from './project.ts'
import { rbacFor, withExemption } from './rbac.ts'
import { INIT_FILES, nextSteps } from './steps.ts'
import { CONFIG_FILES, RUNS_NAMESPACE } from '../../base/model/choices.ts'
import { explainNeeds, findExemption, findNeighbours, whyFreeze } from './needs.ts'
import { type Files, type Force, isNamedBy, writeFiles } from './write-files.ts'

interface InitFlags extends ClusterChoice {
  readonly context?: string
  readonly adminContext?: string
  readonly namespace?: string
  readonly existing?: string
  readonly neighbours?: readonly string[]
  readonly role: string
  readonly workflow?: true | 'eks' | 'lab'
  readonly print: boolean
  readonly force: Force
}

function checkFlags({
  context,
  adminContext,
  namespace,
  nodeGroups,
  existing,
  neighbours,
}: InitFlags): void {
  if (context === undefined && neighbours !== undefined) {
    throw new PreflightError('--neighbours needs --context.')
  }
  if (context === undefined && existing !== undefined) {
    throw new PreflightError('--existing needs --context.')
  }
  if (context === undefined && (adminContext ?? namespace ?? nodeGroups) !== undefined) {
    throw new PreflightError('--admin-context, --namespace and --node-groups need --context.')
  }
  if (adminContext !== undefined && adminContext === context) {
    throw new PreflightError('--context and --admin-context must differ.', {
      hint: 'If runs are to act as the administrator, omit --admin-context.',
    })
  }
  if (namespace === CONSENT.namespace) {
    throw new PreflightError(`Runs in the namespace ${namespace} could change their own consent.`, {
      hint: `Use another one, such as ${RUNS_NAMESPACE}.`,
    })
  }
}

export async function init(flags: InitFlags): Promise<void> {
  checkFlags(flags)
  const { context, adminContext, force, print } = flags
  const workflow = flags.workflow ? workflowFiles(flags.workflow) : {}
  if (context === undefined) {
    if (print) console.log(configTemplate())
    else await initProject(workflow, force)
    return
  }
  const found = await askCluster(adminContext ?? context, flags)
  const createsContext = adminContext !== undefined
  const namespace = flags.namespace ?? RUNS_NAMESPACE
  const exemption = await findExemption(found.cluster, namespace)
  const fixed =
    flags.namespace ?? (createsContext || exemption === 'written' ? RUNS_NAMESPACE : undefined)
  const facts = {
    ...found.facts,
    context,
    ...(fixed === undefined ? {} : { namespace: fixed }),
  }
  if (print) {
    console.log(configTemplate(facts))
    return
  }
  const account = await tryAccount(found, flags.namespace)
  const database =
    flags.existing === undefined
      ? undefined
      : await findForInit(flags.existing, found.description, namespace)
  const { neighbours: allowed = [] } = flags
  const advice = {
    neighbours: await findNeighbours(found, { namespace, allowed }, database),
    freezesBecause: await whyFreeze(found, account !== undefined),
  }
  const rbac = database
    ? existingManifest(namespace, [database])
    : rbacFor(namespace, found.description.kubernetesVersion)
  await writeFiles(
    {
      [INIT_FILES.consent]: consentFor(found, { ...advice, namespaces: allowed }, database),
      [INIT_FILES.rbac]: exemption === 'written' ? withExemption(rbac, namespace) : rbac,
      ...(account && accountFiles(account, flags.role)),
    },
    { [CONFIG_FILE]: shortConfig(facts), ...workflow },
    force,
  )
  for (const line of explainNeeds(advice, exemption, namespace)) console.log(line)
  if (database) console.log(`The consent names ${database.name}. ${POWER_CUT_WARNING}`)
  if (database && WORKFLOW_FILE in workflow) {
    console.log(
      `The workflow tests the databases of ${CONFIG_FILE}. Add this one: databases: { main: { existing: ${JSON.stringify(flags.existing)} } }`,
    )
  }
  if (account && !fitsIntoRole(account.policies.run)) {
    console.log(
      'The policy is too long for IAM. Call init again with --force and fewer --node-groups.',
    )
  }
  if (!createsContext) {
    console.log(
      `Runs will act as the user of context ${context}. With --admin-context, they get a context with only the permissions below.`,
    )
  }
  const admin = found.mayConsent ? found.description.context : 'ADMIN_CONTEXT'
  console.log(
    nextSteps({ ...flags, context, adminContext: admin, createsContext, namespace, account }),
  )
}

async function initProject(workflow: Files, force: Force): Promise<void> {
  // `--workflow --force` asks for that very file, and for no other.
  const isForWorkflow = force === true && Object.keys(workflow).length > 0
  const hasProject = isForWorkflow && CONFIG_FILES.some((name) => existsSync(name))
  const needsNoExample = hasProject || (!isNamedBy(force, CONFIG_FILE) && (await hasDatabase()))
  const example = needsNoExample ? {} : exampleFiles()
  const config = hasProject
    ? {}
    : { [CONFIG_FILE]: shortConfig(), ...compilerFiles(), ...vitestFiles() }
  const files = { ...config, ...example, ...workflow }
  await writeFiles({}, files, isForWorkflow ? Object.keys(workflow) : force)
  if (TSCONFIG_FILE in files) {
    console.log('To check the types: npm install --save-dev typescript @types/node && npx tsc')
  }
  const advice = vitestAdvice()
  if (advice !== undefined) console.log(advice)
  if (EXAMPLE_FILE in example) {
    console.log('Runs write to reports/. Add it to your .gitignore.')
    console.log('To run the example on the lab: npx zonefall run cassandra/example')
  }
  if (WORKFLOW_FILE in workflow) {
    console.log(`The workflow needs an EKS cluster and a role. See ${ownFile('docs/start/eks.md')}`)
  }
  console.log("For a cluster's consent: npx zonefall init --context NAME")
}

function consentFor(
  { clusterUid, facts }: FoundCluster,
  entries: ConsentAdvice & { readonly namespaces: readonly string[] },
  database: ExistingDatabase | undefined,
): string {
  const faults = database
    ? (['zone-outage', 'zone-partition'] as const)
    : FAULT_NAMES.filter((fault) => declarationOf(fault).targets.some((kind) => kind !== 'lab'))
  const nodeGroups = facts.nodeGroups.length > 0 ? facts.nodeGroups : ['*']
  const databases = database ? [database.name] : []
  return consentManifest({ ...entries, clusterUid, nodeGroups, faults, databases })
}

function accountFiles(account: AccountSetup, role: string): Record<string, string> {
  return {
    [INIT_FILES.roles]: rolesTemplate({ ...account, role }),
    [INIT_FILES.run]: account.policies.run,
    [INIT_FILES.heal]: account.policies.heal,
    [INIT_FILES.fis]: account.policies.fis,
  }
}

/** The policies for this cluster. If AWS can't be reached, prints the reason. */
async function tryAccount(
  { description: { aws }, instanceIds, facts }: FoundCluster,
  namespace: string | undefined,
): Promise<AccountSetup | undefined> {
  try {
    return aws && (await policyFor(aws, instanceIds, facts.clusterName, namespace))
  } catch (error) {
    console.log(
      `${INIT_FILES.roles} and the policies were not written, because AWS could not be asked: ${explainApiError(error)}. Fix that, and call init again with --force.`,
    )
    return undefined
  }
}
