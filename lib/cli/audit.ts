import {
  type Audit,
  auditAccount,
  auditTarget,
  type LeftOver,
  NOTHING,
} from '../runner/undo/audit.ts'
import { Cluster } from '../cluster/kube/client/cluster.ts'
import { CleanupError, PreflightError } from '../base/model/errors.ts'
import { ownFile } from '../base/std/installation.ts'
import { chooseTarget, type TargetOptions } from '../runner/project/choose-target.ts'
import { lookAtTarget } from '../runner/preflight/look-at-target.ts'

export interface AuditOptions extends TargetOptions {
  readonly run?: string
  readonly json?: boolean
  /** For an account whose cluster is gone: then only AWS is searched. */
  readonly region?: string
}

/**
 * `zonefall cleanup --audit`: prints the leftovers of runs on a target, found by their labels and
 * tags.
 *
 * @throws CleanupError when there are leftovers, or when something could not be searched
 */
export async function printAudit(options: AuditOptions): Promise<void> {
  const audit = await auditWhere(options)
  console.log(options.json ? JSON.stringify(audit, null, 2) : auditText(audit))
  if (audit.left.length === 0 && audit.unseen.length === 0) return
  throw new CleanupError(
    audit.left.length > 0
      ? `Runs have left ${audit.left.length} things behind.`
      : 'Not everything could be checked.',
    {
      hint:
        audit.left.length > 0
          ? 'npx zonefall cleanup undoes what is in a journal. Delete the rest by hand; the names are above.'
          : `npx zonefall doctor says which of the rules in ${ownFile('manifests/access')} is missing.`,
    },
  )
}

async function auditWhere(options: AuditOptions): Promise<Audit> {
  const { region, run, target, context, settings } = options
  if (region !== undefined) {
    if (target !== 'eks' || context !== undefined) {
      throw new PreflightError('--region audits an account without a cluster.', {
        hint: 'Use --target eks without --context, or omit --region.',
      })
    }
    const profile = settings?.profile
    return auditAccount({ region, ...(profile === undefined ? {} : { profile }) }, run)
  }
  const found = await lookAtTarget(await chooseTarget(options))
  // A lab that is down has no leftovers.
  return found ? auditTarget(await Cluster.connect(found), found, run) : NOTHING
}

function auditText({ left, unseen, beyond, limits }: Audit): string {
  const clean =
    beyond.length + limits.length === 0
      ? 'No run has left anything behind.'
      : 'Nothing is left in what was checked.'
  const byRun = Map.groupBy(left, ({ run }) => run)
  return [
    ...[...byRun].flatMap(([run, items]) => [`run ${run}`, ...items.map((item) => itemText(item))]),
    ...unseen,
    ...limits,
    ...(beyond.length === 0
      ? []
      : [`Not checked, because this user may neither create nor list them: ${beyond.join(', ')}.`]),
    ...(left.length === 0 && unseen.length === 0 ? [clean] : []),
  ].join('\n')
}

function itemText({ where, kind, name, state }: LeftOver): string {
  return `  ${where}: ${kind} ${name}${state === undefined ? '' : ` (${state})`}`
}
