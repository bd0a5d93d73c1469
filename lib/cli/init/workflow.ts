import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseDocument, stringify } from 'yaml'
import { PACKAGE_ROOT } from '../../base/std/installation.ts'
import type { Settings } from '../../runner/config/settings.ts'
import { duration } from '../options.ts'
import { INIT_FILES } from './steps.ts'
import type { Files } from './write-files.ts'

export const WORKFLOW_FILE = '.github/workflows/zonefall.yml'
const LAB_WORKFLOW_FILE = '.github/workflows/zonefall-lab.yml'

/** The job and its credentials last an hour longer. */
const LONGEST_RUN_MS = 3 * 3_600_000

export interface WorkflowFacts {
  readonly settings: Settings
  /** The name of the IAM role that runs act as. */
  readonly role: string
  /** Whether the night has the detachment and the termination, with the tag `ec2`. */
  readonly hasThreeFaults: boolean
}

/** @param where true stands for EKS */
export function workflowFiles(where: true | 'eks' | 'lab', facts: WorkflowFacts): Files {
  if (where === 'lab') return { [LAB_WORKFLOW_FILE]: template('docs/nightly-lab.yml') }
  const values = variablesOf(facts)
  return {
    [WORKFLOW_FILE]: template('docs/nightly.yml').replaceAll(
      /^ {2}([A-Z_]+): .*\n/gm,
      (line, name: string) =>
        values[name] === undefined
          ? line
          : `  ${name}: ${stringify(values[name], { lineWidth: 0, blockQuote: false, doubleQuotedAsJSON: true, ...(String(values[name]).includes('\n') && { defaultStringType: 'QUOTE_DOUBLE' }) })}`,
    ),
  }
}

function template(path: string): string {
  return readFileSync(join(PACKAGE_ROOT, path), 'utf8')
}

/** The entries of the workflow's `env`. One that is undefined keeps the template's value. */
function variablesOf({
  settings: { cluster = {}, context, namespace, budgets = {}, faults },
  role,
  hasThreeFaults,
}: WorkflowFacts): Record<string, string | number | undefined> {
  const { name, region, account = '${{ vars.AWS_ACCOUNT_ID }}' } = cluster
  const { usd, timeLimit } = budgets
  const allowsBoth =
    !faults || (faults.includes('detach-volume') && faults.includes('terminate-instance'))
  return {
    AWS_REGION: asText(region),
    CLUSTER: asText(name),
    CONTEXT: asText(context),
    ROLE: `arn:${partitionOfRegion(region)}:iam::${account}:role/${asText(role)}`,
    ZONEFALL_NAMESPACE: asText(namespace),
    BUDGET_USD: usd,
    TIME_LIMIT: timeLimit && duration(timeLimit) < LONGEST_RUN_MS ? timeLimit : undefined,
    REQUIRE: hasThreeFaults && allowsBoth ? 'ec2' : undefined,
  }
}

/** GitHub evaluates what follows `${{`, also in quotes. */
function asText(name: string | undefined): string | undefined {
  return name?.replaceAll('${{', () => "${{ '${{' }}")
}

function partitionOfRegion(region: string = ''): string {
  if (region.startsWith('cn-')) return 'aws-cn'
  return region.startsWith('us-gov-') ? 'aws-us-gov' : 'aws'
}

/** The role of runs in the template that an earlier `init` has written here. */
export function writtenRole(): string | undefined {
  if (!existsSync(INIT_FILES.roles)) return undefined
  const roles = parseDocument(readFileSync(INIT_FILES.roles, 'utf8'))
  const name = roles.getIn(['Resources', 'RunRole', 'Properties', 'RoleName'])
  return typeof name === 'string' ? name : undefined
}

/** What is left to do before the workflow for EKS can run. One line for each. */
export function workflowAdvice(settings: Settings): string[] {
  const { name, region, account } = settings.cluster ?? {}
  const unknown = Object.entries({ CLUSTER: name, AWS_REGION: region, ROLE: account }).flatMap(
    ([variable, value]) => (value === undefined ? variable : []),
  )
  const local = (['profile', 'kubeconfig'] as const).filter((key) => settings[key] !== undefined)
  return [
    unknown.length > 0 &&
      `The settings don't tell the workflow's ${unknown.join(', ')}. Fill them in, or set up a cluster first, and then call: npx zonefall init --workflow --force`,
    ...local.map(
      (key) => `GitHub's runner doesn't have your ${key}, so remove the setting ${key}.`,
    ),
    unknown.length === 0 &&
      (existsSync(INIT_FILES.setup)
        ? `An administrator lets the workflow use its role: sh ${INIT_FILES.setup} github`
        : `The workflow's role must trust GitHub. init --context writes ${INIT_FILES.setup}, which sets that up.`),
  ].filter((line) => line !== false)
}
