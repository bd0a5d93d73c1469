import { writeFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { Command, InvalidArgumentError, Option } from 'commander'
import { fitsIntoRole, rolesTemplate } from '../aws/roles-template.ts'
import { FIS_ROLE, HEAL_ROLE } from '../aws/service-role.ts'
import { CONFIG_FILE } from '../config/load-settings.ts'
import { configTemplate } from '../config/template.ts'
import { CONSENT, consentManifest } from '../engine/preflight/consent.ts'
import { explainApiError } from '../kube/cluster.ts'
import { PreflightError } from '../model/errors.ts'
import { faultNamed } from '../faults/index.ts'
import { FAULT_NAMES } from '../model/scenario.ts'
import { isErrno } from '../std/errno.ts'
import { askCluster, type ClusterChoice, type FoundCluster } from './init-cluster.ts'
import { type AccountSetup, policyFor } from './init-policy.ts'
import { rbacFor } from './init-rbac.ts'
import { INIT_FILES, nextSteps } from './init-steps.ts'
import { list, namespaceName, oneOf } from './options.ts'

const RUNS_NAMESPACE = 'zonefall-runs'

interface InitFlags extends ClusterChoice {
  readonly context?: string
  readonly adminContext?: string
  readonly namespace?: string
  readonly role: string
  readonly print: boolean
  readonly force: boolean
}

/** `zonefall init`. */
export function initCommand(): Command {
  return new Command('init')
    .description(
      `write ${CONFIG_FILE}, a cluster's consent and the roles for runs, and say who must apply them`,
    )
    .addOption(
      new Option('--target <target>', 'eks, or kubeconfig (any cluster, without EC2)')
        .argParser(oneOf(['eks', 'kubeconfig'] as const))
        .default('eks'),
    )
    .option('--context <name>', 'context that runs use; init changes nothing in the cluster')
    .option(
      '--admin-context <name>',
      "an administrator's context; --context is then a new one, with only the rights of a run",
    )
    .option(
      '--namespace <name>',
      `namespace of all runs (default with --admin-context: ${RUNS_NAMESPACE})`,
      namespaceName,
    )
    .option('--node-groups <names>', 'node groups that runs may break: a,b (default: all)', list)
    .option('--role <name>', 'IAM role that runs act as', roleName, 'zonefall')
    .option('--kubeconfig <path>', 'default: KUBECONFIG, then ~/.kube/config')
    .option('--print', 'print a config file with every setting, and write nothing', false)
    .option('--force', 'overwrite existing files', false)
    .addHelpText(
      'after',
      `
Examples:
  npx zonefall init --context zonefall --admin-context staging    runs get a role of their own
  npx zonefall init --target kubeconfig --context staging         runs act as you`,
    )
    .action(init)
}

function roleName(value: string): string {
  if (/^\w[\w-]{0,63}$/.test(value) && ![HEAL_ROLE.name, FIS_ROLE.name].includes(value))
    return value
  throw new InvalidArgumentError(
    `It must be at most 64 letters, digits and dashes, and neither ${HEAL_ROLE.name} nor ${FIS_ROLE.name}.`,
  )
}

function checkFlags({ context, adminContext, namespace, nodeGroups }: InitFlags): void {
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

async function init(flags: InitFlags): Promise<void> {
  checkFlags(flags)
  const { context, adminContext, force, print } = flags
  if (context === undefined) {
    if (!print) await writeFiles({}, configTemplate(), force)
    console.log(
      print ? configTemplate() : "For a cluster's consent: npx zonefall init --context NAME",
    )
    return
  }
  const found = await askCluster(adminContext ?? context, flags)
  const createsContext = adminContext !== undefined
  const fixed = flags.namespace ?? (createsContext ? RUNS_NAMESPACE : undefined)
  const config = configTemplate({
    ...found.facts,
    context,
    ...(fixed === undefined ? {} : { namespace: fixed }),
  })
  if (print) {
    console.log(config)
    return
  }
  const account = await tryAccount(found, flags.namespace)
  const namespace = fixed ?? RUNS_NAMESPACE
  await writeFiles(
    { ...clusterFiles(found, namespace), ...(account && accountFiles(account, flags.role)) },
    config,
    force,
  )
  if (account && !fitsIntoRole(account.policies.run)) {
    console.log(
      'The policy is too long for IAM. Call init again with --force and fewer --node-groups.',
    )
  }
  if (!createsContext) {
    console.log(
      `Runs will act as the user of context ${context}. With --admin-context, they get a context with only the rights below.`,
    )
  }
  const admin = found.mayConsent ? found.description.context : 'ADMIN_CONTEXT'
  console.log(
    nextSteps({ ...flags, context, adminContext: admin, createsContext, namespace, account }),
  )
}

function clusterFiles(
  { clusterUid, facts, description }: FoundCluster,
  namespace: string,
): Record<string, string> {
  const faults = FAULT_NAMES.filter((fault) => !faultNamed(fault).needs.includes('capacity'))
  const nodeGroups = facts.nodeGroups.length > 0 ? facts.nodeGroups : ['*']
  return {
    [INIT_FILES.consent]: consentManifest({ clusterUid, nodeGroups, faults, namespaces: [] }),
    [INIT_FILES.rbac]: rbacFor(namespace, description.kubernetesVersion),
  }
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

/** People edit the consent and the config file, so only `force` replaces these. */
async function writeFiles(
  files: Readonly<Record<string, string>>,
  config: string,
  force: boolean,
): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    if (await writeNew(name, text, force || name !== INIT_FILES.consent)) continue
    throw new PreflightError(`There is a ${resolve(name)} already.`, {
      hint: 'npx zonefall init --force overwrites it and the config file.',
    })
  }
  const written = Object.keys(files)
  if (await writeNew(CONFIG_FILE, config, force)) written.push(CONFIG_FILE)
  else console.log(`${CONFIG_FILE} exists already and was not changed; --print shows a new one.`)
  if (written.length > 0) console.log(`Wrote ${written.join(', ')}.`)
}

/** @returns false if the file exists already; it is then not changed */
async function writeNew(name: string, text: string, force: boolean): Promise<boolean> {
  try {
    await writeFile(resolve(name), text, { flag: force ? 'w' : 'wx' })
    return true
  } catch (error) {
    if (isErrno(error, 'EEXIST')) return false
    throw error
  }
}
