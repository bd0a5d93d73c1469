import { shellWord } from '../../base/std/shell-word.ts'
import { partitionOf } from '../../cluster/aws/access-policy.ts'
import type { AccountSetup } from './policy.ts'

/** The files that `init` writes, besides the settings. */
export const INIT_FILES = {
  consent: 'zonefall-consent.yaml',
  rbac: 'zonefall-rbac.yaml',
  roles: 'zonefall-roles.yaml',
  run: 'zonefall-policy.json',
  heal: 'zonefall-heal-policy.json',
  fis: 'zonefall-fis-policy.json',
} as const

export interface StepFacts {
  readonly target: 'eks' | 'kubeconfig'
  /** The context of runs. */
  readonly context: string
  readonly adminContext: string
  /** Whether the steps create the context of runs. Otherwise it exists, and stays as it is. */
  readonly createsContext: boolean
  readonly kubeconfig?: string | undefined
  readonly role: string
  /** The namespace in which the Kubernetes roles apply. */
  readonly namespace: string
  /** The value of `--existing`. */
  readonly existing?: string | undefined
  readonly account: Omit<AccountSetup, 'policies'> | undefined
}

/** Who does what, and with which commands. */
type Step = readonly [text: string, ...commands: string[]]

/** The steps after `init` in their order, as text. */
export function nextSteps(facts: StepFacts): string {
  const { target, context, adminContext, account, namespace } = facts
  const kubeconfig = option('--kubeconfig', facts.kubeconfig)
  const steps: Step[] = [
    ...(account ? roleSteps(facts, account) : []),
    [
      `An administrator of the cluster gives the group zonefall its permissions, for runs in the namespace ${namespace}:`,
      sh`kubectl --context ${adminContext} apply -f ${INIT_FILES.rbac}` + kubeconfig,
    ],
    [
      "The same administrator deletes from the consent what the cluster's owner doesn't allow, and applies it:",
      sh`kubectl --context ${adminContext} apply -f ${INIT_FILES.consent}` + kubeconfig,
    ],
    ...(facts.createsContext ? [contextStep(facts)] : []),
    [
      'Whoever runs zonefall checks the result:',
      sh`npx zonefall doctor --target ${target} --context ${context}` +
        option('--existing', facts.existing) +
        kubeconfig,
    ],
  ]
  const lines = steps.flatMap(([text, ...commands], index) =>
    [`  ${index + 1}. ${text}`].concat(commands.map((command) => `       ${command}`)),
  )
  return ['Next:', ...lines].join('\n')
}

function roleSteps({ role }: StepFacts, account: NonNullable<StepFacts['account']>): Step[] {
  const { region, clusterName } = account
  const profile = option('--profile', account.profile)
  // Names of clusters may have underscores, but names of stacks may not.
  const stack = `zonefall-roles-${clusterName.replaceAll('_', '-')}`
  return [
    [
      `An administrator of the AWS account creates the IAM roles, and puts the role ${role} into the cluster's group zonefall:`,
      sh`aws cloudformation deploy --region ${region} --stack-name ${stack} --template-file ${INIT_FILES.roles} --capabilities CAPABILITY_NAMED_IAM` +
        profile,
      sh`aws eks create-access-entry --region ${region} --cluster-name ${clusterName} --principal-arn ${roleArn(role, account)} --kubernetes-groups zonefall` +
        profile,
    ],
    [
      "The same administrator creates AWS's own role for FIS. If its name is taken, the account has it already:",
      `aws iam create-service-linked-role --aws-service-name fis.amazonaws.com${profile}`,
    ],
  ]
}

function contextStep({ account, context, role, kubeconfig }: StepFacts): Step {
  if (!account)
    return [
      `Whoever runs zonefall creates the context ${context}, for a user in the group zonefall.`,
    ]
  const { region, clusterName, profile: source = 'default' } = account
  const profile = source === role ? `${role}-run` : role
  return [
    'Whoever runs zonefall creates a profile and a context that act as the role:',
    sh`aws configure set role_arn ${roleArn(role, account)} --profile ${profile}`,
    sh`aws configure set source_profile ${source} --profile ${profile}`,
    // Without --user-alias, this would replace the user of the administrator's context.
    sh`aws eks update-kubeconfig --region ${region} --name ${clusterName} --alias ${context} --user-alias ${context} --profile ${profile}` +
      option('--kubeconfig', kubeconfig),
  ]
}

function roleArn(
  role: string,
  { callerArn, accountId }: NonNullable<StepFacts['account']>,
): string {
  return `arn:${partitionOf(callerArn)}:iam::${accountId}:role/${role}`
}

function option(name: string, value: string | undefined): string {
  return value === undefined ? '' : sh` ${name} ${value}`
}

/** A command line in which each value is one word of a POSIX shell. */
function sh(parts: TemplateStringsArray, ...values: readonly string[]): string {
  return String.raw(parts, ...values.map(shellWord))
}
