import { existsSync } from 'node:fs'
import { usesAutoMode } from '../../base/model/auto-mode.ts'
import { fitsIntoRole, rolesTemplate } from '../../cluster/aws/roles-template.ts'
import { CONFIG_FILE, loadSettings } from '../../runner/config/load-settings.ts'
import { configTemplate, type TemplateFacts } from '../../runner/config/template.ts'
import { existingManifest } from '../../runner/preflight/rights/access-manifest.ts'
import {
  type Consent,
  type ConsentAdvice,
  consentManifest,
} from '../../runner/preflight/consent.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import { explainApiError } from '../../cluster/kube/client/cluster.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { type ExistingDatabase, POWER_CUT_WARNING } from '../../base/model/existing-database.ts'
import { declarationOf, FAULT_NAMES, type FaultName } from '../../base/model/built-in-faults.ts'
import { askCluster, type ClusterChoice, type FoundCluster } from './cluster.ts'
import { findForInit } from './existing.ts'
import { type AccountSetup, policyFor } from './policy.ts'
import {
  compilerFiles,
  knownSettings,
  shortConfig,
  TSCONFIG_FILE,
  vitestAdvice,
  vitestFiles,
} from './project.ts'
import { rbacFor, withExemption } from './rbac.ts'
import { INIT_FILES, nextSteps } from './steps.ts'
import { CONFIG_FILES, RUNS_NAMESPACE } from '../../base/model/choices.ts'
import { explainNeeds, findExemption, findNeighbours } from './needs.ts'
import { type Files, type Force, isNamedBy, writeFiles } from './write-files.ts'
import type { Command } from 'commander'
import { ownFile } from '../../base/std/installation.ts'
import type { Settings } from '../../runner/config/settings.ts'
import { firstScenarios, hasThreeFaults } from './first-scenarios.ts'
import { setupScript } from './setup-script.ts'
import { WORKFLOW_FILE, workflowAdvice, workflowFiles, writtenRole } from './workflow.ts'
import { findLimits, refuseWithoutNodes } from './limits.ts'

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

const NAMESPACE = /^([a-z0-9]([-a-z0-9]*[a-z0-9])?|\*)$/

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
  const odd = [namespace ?? [], neighbours ?? []].flat().find((name) => !NAMESPACE.test(name))
  if (odd !== undefined) {
    throw new PreflightError(`${JSON.stringify(odd)} is not the name of a namespace.`, {
      hint: 'Write each name in full, as kubectl get namespaces prints it.',
    })
  }
  if (namespace === CONSENT.namespace) {
    throw new PreflightError(`Runs in the namespace ${namespace} could change their own consent.`, {
      hint: `Use another one, such as ${RUNS_NAMESPACE}.`,
    })
  }
}

export async function init(flags: InitFlags, command: Command): Promise<void> {
  checkFlags(flags)
  const { context, adminContext, force, print } = flags
  if (context === undefined) {
    const role = command.getOptionValueSource('role') === 'default' ? writtenRole() : undefined
    if (print) console.log(configTemplate())
    else await initProject({ ...flags, role: role ?? flags.role })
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
  await refuseWithoutNodes(found)
  const account = await tryAccount(found, flags.namespace)
  const database =
    flags.existing === undefined
      ? undefined
      : await findForInit(flags.existing, found.description, namespace)
  const { neighbours: allowed = [] } = flags
  const limits = await findLimits(found, account, consentedFaults(database))
  const advice = {
    neighbours: await findNeighbours(found, { namespace, allowed }, database),
    freezesBecause: limits.freezesBecause,
  }
  // A taint reserves nodes for somebody, so only the user may choose them.
  const taints = flags.nodeGroups
    ? { tolerateTaintsOf: found.tainted }
    : { reserved: found.tainted }
  const rbac = database
    ? existingManifest(namespace, [database])
    : rbacFor(namespace, found.description.kubernetesVersion, usesAutoMode(found.facts))
  const admin = found.mayConsent ? found.description.context : undefined
  const steps = { ...flags, context, adminContext: admin, createsContext, namespace, account }
  const settings = flags.workflow ? withCluster(await settingsAfter(force), facts, account) : {}
  const workflow = workflowFor(flags, settings, {})
  const written = await writeFiles(
    {
      [INIT_FILES.consent]: consentFor(
        found,
        { ...advice, ...taints, namespaces: allowed },
        database,
      ),
      [INIT_FILES.rbac]: exemption === 'written' ? withExemption(rbac, namespace) : rbac,
      ...(account && accountFiles(account, flags.role)),
      [INIT_FILES.setup]: setupScript(steps),
    },
    { [CONFIG_FILE]: shortConfig(facts), ...workflow },
    force,
  )
  if (!written.includes(CONFIG_FILE)) {
    console.log(`For this cluster, your settings should have: ${knownSettings(facts).join(', ')}`)
  }
  if (taints.reserved?.length) {
    console.log(
      `Runs get no pods onto ${taints.reserved.join(', ')}, because of their taints. To allow that, remove the # under "tolerateTaintsOf" in ${INIT_FILES.consent}.`,
    )
  }
  for (const line of limits.notes) console.log(line)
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
  console.log(nextSteps(steps))
  if (written.includes(WORKFLOW_FILE)) console.log(workflowAdvice(settings).join('\n'))
}

/** A config file that `--force` names is replaced, so it isn't read. It may even be broken. */
async function settingsAfter(force: Force): Promise<Settings> {
  return isNamedBy(force, CONFIG_FILE) ? {} : loadSettings()
}

function withCluster(
  settings: Settings,
  { context, namespace = RUNS_NAMESPACE }: TemplateFacts & { readonly context: string },
  account: AccountSetup | undefined,
): Settings {
  if (!account) return { ...settings, context, namespace }
  const { clusterName: name, region, accountId } = account
  return { ...settings, context, namespace, cluster: { name, region, account: accountId } }
}

function workflowFor(
  { workflow, role, existing }: InitFlags,
  settings: Settings,
  scenarios: Files,
): Files {
  if (!workflow) return {}
  return workflowFiles(workflow, {
    settings,
    role,
    hasThreeFaults: existing === undefined && hasThreeFaults(settings, scenarios),
  })
}

async function initProject(flags: InitFlags): Promise<void> {
  const { force } = flags
  // `--workflow --force` asks for that very file, and for no other.
  const isForWorkflow = force === true && flags.workflow !== undefined
  const hasProject = isForWorkflow && CONFIG_FILES.some((name) => existsSync(name))
  const settings = await settingsAfter(force)
  const scenarios = hasProject ? {} : await firstScenarios(settings)
  const workflow = workflowFor(flags, settings, scenarios)
  const config = hasProject
    ? {}
    : { [CONFIG_FILE]: shortConfig(), ...compilerFiles(), ...vitestFiles() }
  const files = { ...config, ...scenarios, ...workflow }
  const written = await writeFiles({}, files, isForWorkflow ? Object.keys(workflow) : force)
  if (TSCONFIG_FILE in files) {
    console.log('To check the types: npm install --save-dev typescript @types/node && npx tsc')
  }
  const advice = vitestAdvice()
  if (advice !== undefined) console.log(advice)
  if (Object.keys(scenarios).length > 0) {
    console.log('Runs write to reports/. Add it to your .gitignore.')
    console.log('To run the three faults on the lab: npx zonefall run faults --target lab')
  }
  if (written.includes(WORKFLOW_FILE)) console.log(workflowAdvice(settings).join('\n'))
  if (settings.context === undefined && flags.workflow !== 'lab') {
    console.log(`To set up a cluster, see ${ownFile('docs/start/eks.md')}`)
  }
}

function consentFor(
  { clusterUid, facts, growing }: FoundCluster,
  entries: ConsentAdvice & Pick<Consent, 'namespaces' | 'tolerateTaintsOf'>,
  database: ExistingDatabase | undefined,
): string {
  const faults = consentedFaults(database)
  const nodeGroups = facts.nodeGroups.length > 0 ? facts.nodeGroups : ['*']
  const databases = database ? [database.name] : []
  const addNodesTo = database ? [] : growing.map(({ name }) => name)
  return consentManifest({ ...entries, clusterUid, nodeGroups, faults, databases, addNodesTo })
}

function consentedFaults(database: ExistingDatabase | undefined): FaultName[] {
  return database
    ? ['zone-outage', 'zone-partition']
    : // A zonal shift goes beyond the node groups of the consent, so only its owner may add that.
      FAULT_NAMES.filter(
        (fault) =>
          fault !== 'zonal-shift' && declarationOf(fault).targets.some((kind) => kind !== 'lab'),
      )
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
  { cluster, description: { aws, zones }, instanceIds, poolSubnetIds, facts }: FoundCluster,
  namespace: string | undefined,
): Promise<AccountSetup | undefined> {
  if (!aws) return undefined
  try {
    const driver = await cluster.core.listPodForAllNamespaces({
      labelSelector: 'app=ebs-csi-controller',
    })
    const account = await policyFor(aws, {
      clusterName: facts.clusterName,
      namespace,
      instanceIds,
      poolSubnetIds,
      groups: facts.nodeGroups,
      clusterInstanceIds: zones.flatMap(({ nodes }) =>
        nodes.flatMap((one) => one.instanceId ?? []),
      ),
      driverPods: driver.items,
    })
    if (account.warning !== undefined) console.log(account.warning)
    return account
  } catch (error) {
    console.log(
      `${INIT_FILES.roles} and the policies were not written, because AWS could not be asked: ${explainApiError(error)}. Fix that, and call init again with --force.`,
    )
    return undefined
  }
}
